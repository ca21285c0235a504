// The space-time diagram: lanes, their events, and the messages between them.

const FONT = '11.5px system-ui, sans-serif';

/** The widths of the columns in the available room. */
function geometryOf({ steps, actors, cycle }, folds, room) {
  const isNarrow = room < 560;
  const hasTicks = steps.some(({ tick, plot }) => tick !== null || plot);
  // Additional room for the numbers of a long run.
  const digits = (number) => Math.max(0, String(number).length - 3) * 9;
  const range = folds.some(({ isRepeat }) => isRepeat) ? `${steps.length}–`.length * 7 : 0;
  const number = 34 + digits(steps.length - 1) + range;
  const tick = hasTicks ? (isNarrow ? 24 : 34) + digits(steps.at(-1).plot?.ticks ?? steps.at(-1).tick) : actors.length > 0 || cycle ? 10 : 0;
  const wide = actors.length > 4 ? 156 : Math.min(240, Math.max(150, room * 0.27));
  const besideLanes = isNarrow ? 100 : wide + number - 34;
  const words = actors.length > 0 ? besideLanes : Math.round(room * 0.42);
  const least = leastOverall(steps) * (isNarrow ? 0.75 : 1);
  const free = (room - words - tick - least) / actors.length;
  const lane = Math.min(210, Math.max(isNarrow ? 69 : 80, free));
  const end = tick + (actors.length > 0 ? actors.length * lane : 0);
  const x = (actor) => tick + actor * lane + 22;
  const width = Math.max(end + least, room - words);
  return { isNarrow, words, number, tick, lane, width, x, end, overall: least > 0 ? width - end : 0 };
}

/** The width of the column for facts about the whole system. Rows of a table need more than other text. */
function leastOverall(steps) {
  const [, ...later] = steps;
  if (later.some(({ change }) => change.table)) return 140;
  const isUsed = ({ change, events, number }) =>
    change.facts ||
    'committed' in change ||
    (number !== null && events.some((event) => event.actor === null && !isStep(event)));
  return later.some(isUsed) ? 84 : 0;
}

/** Computes the positions of everything in the diagram, without drawing. */
function layOut(picture, rows, height, geometry) {
  const yOf = heightsOf(picture, rows);
  const sent = new Float64Array(picture.messages.length);
  const arrived = new Float64Array(picture.messages.length);
  picture.messages.forEach((message, place) => {
    sent[place] = yOf(message.sent).y;
    arrived[place] = sent[place] + (message.arrivals.length === 0 ? 60 : 0);
    for (const { event } of message.arrivals) arrived[place] = Math.max(arrived[place], yOf(event).y);
  });
  const spans = spansOf(picture, rows, height);
  return { picture, rows, height, geometry, yOf, sent, arrived, spans, ticks: ticksOf(picture, rows) };
}

/** Maximum number of messages drawn at once. */
const MESSAGES_MAX = 500;

/** The messages between two heights. If too many, those that neither start nor end there are omitted first. */
function messagesBetween({ picture, sent, arrived }, from, to) {
  const ending = [];
  const passing = [];
  for (let place = 0; place < sent.length; place += 1) {
    const [start, end] = [sent[place], arrived[place]];
    if (start - 20 > to || end + 20 < from) continue;
    (start >= from || end <= to ? ending : passing).push(picture.messages[place]);
  }
  const all = [...ending, ...passing];
  return { drawn: all.slice(0, MESSAGES_MAX), left: Math.max(0, all.length - MESSAGES_MAX) };
}

/** The layers of the drawing, from bottom to top. Each returns its elements between two heights. */
const LAYERS = {
  washes: ({ geometry }, rows) => rows.filter(isViolating).map((row) => drawWash(row, geometry)),
  grid: (layout, rows) => drawGrid(layout, rows),
  loop: ({ picture, rows }) => drawLoop(picture.cycle, rows),
  spans: ({ picture, spans, geometry }, rows, from, to) =>
    spans
      .filter((span) => span.from <= to && span.to >= from)
      .map((span) => drawSpan(picture, span, geometry, from, to)),
  messages: (layout, rows, from, to) => {
    const { picture, yOf, height, geometry } = layout;
    const { drawn, left } = messagesBetween(layout, from, to);
    byId('crowd').textContent = left === 0 ? '' : `${plural(left, 'more message')} in flight here`;
    return drawn.map((message) => drawMessage(picture, message, yOf, height, geometry));
  },
  events: ({ picture, geometry }, rows, from, to) =>
    rows.filter(({ kind }) => kind === 'step').map((row) => drawEvents(picture, row, geometry, from, to)),
  violations: ({ picture, geometry }, rows) =>
    rows.filter(isViolating).map((row) => drawViolations(picture, row, geometry)),
};

function drawDiagram({ height, geometry }) {
  const title = 'Space-time diagram of the run';
  const text =
    'One lane per actor, time downwards. The same information is in the list of operations beside it and, for the ' +
    'chosen step, in the list of its events.';
  return svg(
    'svg',
    { width: geometry.width, height, role: 'img', 'aria-labelledby': 'drawing-title drawing-text' },
    svg('title', { id: 'drawing-title' }, title),
    svg('desc', { id: 'drawing-text' }, text),
    hatching(),
    svg('rect', { id: 'here', class: 'here', x: 0, width: geometry.width, y: 0, height: 0 }),
    Object.keys(LAYERS).map((layer) => svg('g', { class: layer })),
  );
}

/** Draws the part between two heights, which contains `rows`. */
function fillDiagram(drawing, layout, rows, from, to) {
  for (const [layer, draw] of Object.entries(LAYERS)) {
    const parts = draw(layout, rows, from, to)
      .flat(3)
      .filter((part) => part !== '');
    drawing.querySelector(`:scope > .${layer}`).replaceChildren(...parts);
  }
}

function hatching() {
  const lines = path('hatch-line', 'M-2,2 l4,-4 M0,8 l8,-8 M6,10 l4,-4');
  const pattern = { id: 'hatch', width: 8, height: 8, patternUnits: 'userSpaceOnUse' };
  return svg('defs', {}, svg('pattern', pattern, lines));
}

/** For each row, the heights at which the clock changes. */
function ticksOf(picture, rows) {
  const ticks = new Map();
  let shown = null;
  for (const row of rows) {
    if (row.kind === 'fold') continue;
    const own = [];
    const say = (now, y) => {
      if (now === null || now === shown) return;
      shown = now;
      own.push({ tick: now, y });
    };
    const { tick, plot } = picture.steps[row.index];
    for (const { events, at, isHidden } of row.moments) {
      // In a stall, only headings and single steps have a tick of their own.
      const isTimed = plot ? events.some(({ looks, isRepeated, kind }) => kind.is_of_all || (looks && !isRepeated)) : tick !== null;
      if (events.length > 0 && !isHidden && isTimed) say(events[0].tick, row.top + at);
    }
    say(picture.steps[row.index].tick, row.top + (row.moments.at(-1)?.at ?? ROW.first));
    ticks.set(row, own);
  }
  return ticks;
}

function drawGrid({ ticks, height, geometry: { width, tick, end } }, rows) {
  return rows
    .flatMap((row) => [
      path('boundary', `M0,${row.top + 0.5} H${width}`),
      ...(ticks.get(row) ?? []).map(({ tick: now, y }) =>
        svg('text', { class: 'tick', x: tick - 8, y: y + 4 }, String(now)),
      ),
    ])
    .concat(path('boundary', `M${end - 0.5},0 V${height}`));
}

/** An arrow from the end of a repeated cycle back to its start. */
function drawLoop(cycle, rows) {
  if (!cycle || cycle.from > cycle.to) return [];
  const rowOf = (index) => rows.find((row) => (row.index ?? row.from) <= index && index <= (row.index ?? row.to));
  const [first, last] = [rowOf(cycle.from), rowOf(cycle.to)];
  return [loopBack(first.top + 10, last.top + last.height - 6)];
}

const loopBack = (top, bottom) =>
  svg('g', { class: 'loop' }, path('back', `M12,${bottom} H4 V${top} H8`), path('tip', `M7,${top - 4} l7,4 l-7,4 Z`));

function drawSpan(picture, { actor, look, value, from, to, peer }, { x }, top, bottom) {
  const said = (words) => sideways(words, x(actor), from, to, top, bottom);
  const at = x(actor);
  const line = (kind, shift = 0) => path(kind, `M${at + shift},${from} V${to}`);
  const box = (width, shift = width / 2) => ({ x: at - shift, width, y: from, height: to - from });
  if (look === 'down') return value ? svg('g', {}, line('lane down'), said('down')) : line('lane');
  if (!value || to <= from) return '';
  if (look === 'member') return svg('rect', { class: 'member', ...box(16) });
  if (look === 'leads') {
    return svg('g', {}, line('leads'), svg('text', { class: 'star', x: at, y: Math.max(from, 12) + 6 }, '★'));
  }
  if (look === 'slow') return svg('g', {}, line('slow', -11), said('slow'));
  const [hatched, words] =
    look === 'cut' ? [box(6, 14), `no link to ${shown(picture.actors[peer])}`] : [box(26), 'cut off'];
  return svg('g', { class: 'cut' }, svg('rect', hatched), said(words));
}

/** Text along a lane, repeated between two heights where there is room. */
function sideways(words, x, from, to, top, bottom) {
  const text = fit(words, 150, FONT);
  if (to - from < measure(text, FONT) + 8) return '';
  const labels = [];
  const first = from + measure(text, FONT) / 2 + 5;
  const unseen = Math.max(0, Math.floor((top - first) / SIDEWAYS));
  for (let y = first + unseen * SIDEWAYS; y < Math.min(to, bottom + SIDEWAYS); y += SIDEWAYS) {
    labels.push(svg('text', { class: 'sideways', transform: `translate(${x - 12} ${y}) rotate(-90)` }, text));
  }
  return svg('g', {}, labels);
}

const SIDEWAYS = 420;

/** An arrow from the sender's lane to the receiver's. Its line and its end show the message's fate. */
function drawMessage(picture, message, yOf, height, { x }) {
  const { from, to } = message;
  if (!(from in picture.actors && to in picture.actors)) return '';
  const start = yOf(message.sent);
  const sign = Math.sign(to - from);
  const [x1, x2] = [x(from) + sign * 4, x(to) - sign * 9];
  const arrow = (fate, end, why, late) => {
    if (start.isHidden && end.isHidden) return '';
    const isLostAtOnce = fate === 'dropped' && end.y - start.y < 8;
    const share = isLostAtOnce ? 34 / Math.abs(x2 - x1) : fate === 'dropped' ? 0.8 : 1;
    const [tipX, tipY] = [
      x1 + (x2 - x1) * share,
      isLostAtOnce ? start.y + 10 : start.y + (end.y - start.y) * (fate === 'dropped' ? 0.9 : 1),
    ];
    const words = `${shown(picture.actors[from])} to ${shown(picture.actors[to])}: ${message.words}. ${FATES[fate]}${why ? `: ${why}` : ''}${late ? ` (${late})` : ''}`;
    // A message to the sender itself makes a bow on the left of its lane.
    const isBow = from === to;
    const line = isBow
      ? `M${x1},${start.y} C${x1 - 24},${start.y} ${x1 - 24},${tipY} ${x1 - 8},${tipY}`
      : `M${x1},${start.y} L${tipX},${tipY}`;
    const tipAt = isBow ? [x1 - 8, tipY, 0] : [tipX, tipY, Math.atan2(tipY - start.y, tipX - x1)];
    return svg(
      'g',
      { class: classes('message', fate, Boolean(late) && 'late') },
      svg('title', {}, words),
      path('reach', line),
      path('line', line),
      message.duplicated ? path('core', line) : '',
      tip(fate, message.duplicated, ...tipAt),
    );
  };
  if (message.arrivals.length === 0) {
    const end = Math.min(height - 6, start.y + 60);
    return arrow('flying', { y: end, isHidden: start.isHidden }, '');
  }
  return svg(
    'g',
    {},
    message.arrivals.map(({ event, fate, why, late }) => arrow(fate, yOf(event), why, late)),
  );
}

const FATES = {
  delivered: 'Delivered',
  rejected: 'Rejected',
  dropped: 'Lost',
  flying: 'In flight at the end',
};

function tip(fate, isDuplicated, x, y, angle) {
  const place = `translate(${x} ${y}) rotate(${(angle * 180) / Math.PI})`;
  const head = 'M4,0 L-6,-4.5 L-6,4.5 Z';
  const shape = {
    delivered: () => path('head', isDuplicated ? `${head} M-3,0 L-13,-4.5 L-13,4.5 Z` : head),
    rejected: () => path('stop', 'M-6,0 a5,5 0 1 0 10,0 a5,5 0 1 0 -10,0 M-4.5,-3.5 L2.5,3.5'),
    dropped: () => path('stop', 'M-5,-5 L5,5 M-5,5 L5,-5'),
    flying: () => path('open', 'M-6,-5 L2,0 L-6,5'),
  }[fate];
  return svg('g', { transform: place }, shape());
}

function drawEvents(picture, row, geometry, from, to) {
  return row.moments
    .filter(({ at, isHidden }) => !isHidden && row.top + at >= from - 40 && row.top + at <= to + 40)
    .map((moment) => (moment.lines.length > 0 ? drawRemark : drawMoment)(picture, row, moment, geometry));
}

function drawRemark(picture, { index, top }, moment, { x, tick, width }) {
  const { actor, events, lines, at } = moment;
  const y = top + at;
  const first = y + dropOf(moment);
  const widest = Math.max(...lines.map((line) => measure(line, fontOf(moment))));
  const start = actor === null ? tick + 6 : Math.min(x(actor) + 13, width - 6 - widest);
  const kind = classes('label', isStrong(moment) && 'strong', events[0].kind.tone === 'bad' && 'harmful');
  return svg(
    'g',
    { class: 'remark' },
    events[0].kind.is_of_all && path('across', `M${tick},${y} H${width}`),
    actor !== null && (start > x(actor) || first > y) && dot(picture, index, moment, x(actor), y),
    svg('rect', { x: start - 3, y: first - 8, width: widest + 6, height: lines.length * ROW.line + 1, rx: 3 }),
    lines.map((line, place) => svg('text', { class: kind, x: start, y: first + 4 + place * ROW.line }, line)),
  );
}

/** Whether an event has no shorter text, and so may cross all lanes. */
const isRemark = ({ kind }) => VOCABULARY.remarks.includes(kind.name);

/** The room for a label: beside its lane, and up to the next element at its height. */
function roomOf({ actor, until }, { lane, end, overall, x, width, tick }) {
  // Without `until`, a moment is alone at its height.
  if (actor === null) return [overall - 8, until === undefined ? width - tick - 12 : overall - 8];
  if (until === undefined) return [Math.min(lane - 22, width - x(actor) - 16), width - x(actor) - 16];
  const toEnd = end - x(actor) - 13;
  return [lane - 22, (until - actor) * lane - 22].map((room) => Math.min(room, toEnd));
}

function drawMoment(picture, { index, top }, moment, geometry) {
  const { x, end, tick, width } = geometry;
  const { actor, events, changes = [], at } = moment;
  const y = top + at;
  const isOverall = actor === null;
  const left = isOverall ? end + 6 : x(actor) + 13;
  const [room, free] = roomOf(moment, geometry);
  const base = comesFromRight(picture, moment) ? y + ROW.below + 1 : y;
  const entry = entryOf(picture, index, moment);
  const labels = labelsOf(picture, moment, entry);
  const kind = isStrong(moment) ? 'label strong' : 'label';
  const font = fontOf(moment);
  const drawn = entry && chip(picture, index, actor, entry, left, base, changes.length > 0 ? free : room);
  const taken = drawn ? Number(drawn.firstChild.getAttribute('width')) + 4 : 0;
  // Changes are the main information, so they may cross lanes.
  const wanted = (changes.length > 0 ? free : room) - taken;
  const fitting = labels.find((label) => measure(label, font) <= wanted) ?? (drawn ? '' : (labels.at(-1) ?? ''));
  const words = fitting && fit(fitting, free, font);
  const start = Math.min(left + taken, width - 3 - measure(words, font));
  const told = [...events.map((event) => wordsOf(picture, event)), ...changes.map(({ text }) => text)];
  return svg(
    'g',
    {},
    svg('title', {}, told.filter(Boolean).join('; ')),
    events.some((event) => event.kind.is_of_all) && path('across', `M${tick},${y} H${end}`),
    !isOverall && dot(picture, index, moment, x(actor), y),
    drawn,
    words && svg('text', { class: kind, x: start, y: base + 4 }, words),
  );
}

/** A dot where an event happens. A new leader has a star instead, and a lost message a cross. */
function dot({ steps }, index, { actor, events, changes }, x, y) {
  const isNewLeader =
    has(steps[index].actors[actor], 'leads') && !(index > 0 && has(steps[index - 1].actors[actor], 'leads'));
  const hasStar = events.some(isElection) || (isNewLeader && (index === 0 || changes));
  const isLost = events.length > 0 && events.every(isLoss);
  return hasStar || isLost ? '' : svg('circle', { class: 'dot', cx: x, cy: y, r: 3.2 });
}

/** An entry that an actor appends, in the colour of its epoch. */
function chip(picture, index, actor, { offset, epoch }, left, y, room) {
  const entry = [picture.steps[index], picture.steps[index - 1]]
    .map((step) => step && picture.logs.at(step.actors[actor].log, offset))
    .find((found) => found?.epoch === epoch);
  const when = shortEpoch(picture, epoch);
  const place = shownOffset(picture, offset);
  const choices = [entry && `${place}: ${entry.text} · ${when}`, `${place} · ${when}`].filter(Boolean);
  const isTraced = offset === picture.violations[0]?.offset;
  const font = isTraced ? `650 ${FONT}` : FONT;
  const text = choices.find((choice) => measure(choice, font) + 12 <= room) ?? choices.at(-1);
  const width = measure(text, font) + 12;
  return svg(
    'g',
    { class: `chip ${epochClass(epoch)}${isTraced ? ' traced' : ''}` },
    svg('rect', { x: left - 3, y: y - 9, width, height: 18, rx: 4 }),
    svg('text', { x: left + 3, y: y + 4 }, text),
  );
}

const isViolating = ({ violations }) => violations?.length > 0;

const drawWash = (row, { width }) =>
  svg('rect', {
    class: 'wash',
    x: 0,
    width,
    y: row.top + row.marks + 6,
    height: row.violations.length * ROW.mark + 20,
  });

/** Text across all lanes at the end of the step, with a mark at each actor that the violation names. */
function drawViolations(picture, row, { x, tick, width }) {
  const top = row.top + row.marks + 6;
  const main = picture.violations[0];
  const isMain = row.violations.includes(main);
  const line = top + row.violations.length * ROW.mark + 9;
  const involved = new Set(row.violations.flatMap(({ actors }) => actors));
  const room = width - tick - 20;
  return svg(
    'g',
    { class: isMain ? 'violation main' : 'violation', id: isMain ? 'violation-mark' : null },
    row.violations.map(({ kind, invariant, evidence }, place) => {
      const name = `✗ ${[invariant, kindOf({ kind })].filter(Boolean).join(': ')}`;
      const label = {
        class: place === 0 && isMain ? 'name first' : 'name',
        x: tick + 2,
        y: top + 16 + place * ROW.mark,
      };
      return svg('text', label, svg('title', {}, evidence), fit(name, room, `600 ${FONT}`));
    }),
    path('rule', `M0,${line} H${width}`),
    [...involved].map((actor) =>
      svg(
        'g',
        { transform: `translate(${x(actor)} ${line})` },
        path('diamond', 'M0,-9 L9,0 L0,9 L-9,0 Z'),
        svg('text', { class: 'bang', y: 4 }, '!'),
      ),
    ),
  );
}
