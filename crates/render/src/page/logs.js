// The state after a step: logs side by side, other facts about each actor, and the table of a state.

/** Logs with more columns than this are drawn in part, around the offset that the step is about. */
const COLUMNS_MAX = 100;
const COLUMNS_OF_PART = 48;
/** Minimum number of columns on both sides of this offset. */
const COLUMNS_AROUND = 8;

/** The first offset of the drawn part. */
let firstColumn = Infinity;

/** Longer facts about an actor stand behind its log, where they have room. */
const LONGEST_CELL = 40;

/** A step and the one before it, for drawing. */
function contextOf(picture, index) {
  const step = picture.steps[index];
  return { picture, step, before: picture.steps[index - 1] ?? step, index };
}

/** The table of logs. If only a part is drawn, controls above it select the part, and `redraw` draws it again. */
function drawLogs(picture, index, redraw) {
  const context = contextOf(picture, index);
  const { step, before } = context;
  const columns = Math.max(
    1,
    step.committed ?? 0,
    ...[...step.actors, ...before.actors].map(({ log }) => picture.logs.end(log)),
    ...step.actors.flatMap(({ marks }) => marks),
    ...step.violations.map(({ offset }) => offset),
  );
  if (redraw.isOfStep) firstColumn = columnsFrom(focusOf(context));
  const isWhole = columns <= COLUMNS_MAX;
  const from = isWhole ? 1 : Math.max(1, Math.min(firstColumn, columns - COLUMNS_OF_PART + 1));
  const to = isWhole ? columns : from + COLUMNS_OF_PART - 1;
  context.offsets = Array.from({ length: to - from + 1 }, (_, place) => from + place);
  const table = tableOf(
    `The logs after step ${index}, one row per actor, one column per offset`,
    [commitRow(context), offsetRow(context)],
    step.actors.map((_, actor) => logRow(context, actor)),
  );
  table.classList.toggle('at-zero', step.committed === 0);
  return isWhole ? [table] : [partOf(picture, from, to, columns, redraw.draw), table];
}

const tableOf = (caption, head, rows) =>
  html(
    'table',
    { class: 'logs' },
    html('caption', { class: 'unseen' }, caption),
    html('thead', {}, head),
    html('tbody', {}, rows),
  );

/** The offset that a step is about: the offset of its violation, or else the first changed offset. */
function focusOf({ picture, step, before }) {
  const offset = step.violations.find((violation) => violation.offset > 0)?.offset;
  if (offset !== undefined) return offset;
  const changed = step.actors.flatMap(({ log }, actor) =>
    runsOf(picture, before.actors[actor].log, log).map(({ from }) => from),
  );
  return changed.length > 0 ? Math.min(...changed) : undefined;
}

/** Moves the part only if the offset would not be visible. */
function columnsFrom(focus) {
  if (focus === undefined) return firstColumn;
  const least = firstColumn === 1 ? 1 : firstColumn + COLUMNS_AROUND;
  const isShown = least <= focus && focus < firstColumn + COLUMNS_OF_PART - COLUMNS_AROUND;
  return isShown ? firstColumn : Math.max(1, focus - COLUMNS_OF_PART / 2);
}

function partOf(picture, from, to, columns, draw) {
  const move = (text, first, isOff) =>
    button(
      {
        disabled: isOff,
        onclick: () => {
          firstColumn = Math.max(1, Math.min(columns - COLUMNS_OF_PART + 1, first));
          draw();
        },
      },
      text,
    );
  return html(
    'p',
    { class: 'part' },
    move('◀ earlier', from - COLUMNS_OF_PART + COLUMNS_AROUND, from === 1),
    ` offsets ${shownOffset(picture, from)} to ${shownOffset(picture, to)} of ${columns} `,
    move('later ▶', from + COLUMNS_OF_PART - COLUMNS_AROUND, to === columns),
  );
}

function commitRow({ picture, step, before, offsets }) {
  const at = step.committed;
  const column = (text) => html('th', { scope: 'col' }, text);
  if (at === null)
    return html(
      'tr',
      {},
      column('log of'),
      html('th', { scope: 'colgroup', colspan: offsets.length }, 'offsets'),
    );
  const committed = Math.max(0, Math.min(offsets.length, at - offsets[0] + 1));
  const rest = offsets.length - committed;
  const changed = before.committed !== at && span('tag', `was ${before.committed}`);
  const label = span('committed-label', `${picture.legend.committed} ${at}`, changed);
  const kind = at <= offsets.at(-1) ? 'committed edge' : 'committed';
  return html(
    'tr',
    {},
    column(committed === 0 ? label : 'log of'),
    committed > 0 &&
      html('th', { scope: 'colgroup', colspan: committed, class: kind }, span('spread', 'committed ', label)),
    rest > 0 && html('th', { scope: 'colgroup', colspan: rest }, 'not committed'),
  );
}

function offsetRow({ picture, step, offsets, index }) {
  return html(
    'tr',
    {},
    html('th', { scope: 'col' }, 'offset →'),
    offsets.map((offset) => {
      const isViolated = step.violations.some((violation) => violation.offset === offset);
      return html(
        'th',
        { scope: 'col', class: classes(offset === step.committed && 'edge', isViolated && 'violated') },
        isViolated && '✗ ',
        String(shownOffset(picture, offset)),
        picture.waits.at(offset, index) &&
          html('span', { class: 'tag', title: 'a write at this offset waits for its answer' }, '… waits'),
      );
    }),
  );
}

const classes = (...names) => names.filter(Boolean).join(' ') || null;

function logRow(context, actor) {
  const { picture, step, before, offsets } = context;
  const [from, to] = [offsets[0], offsets.at(-1)];
  const [old, now] = [before, step].map(({ actors }) =>
    picture.logs.between(actors[actor].log, from - 1, to),
  );
  const { marks, cells } = step.actors[actor];
  const { marks: names } = picture.legend;
  const numbers = names.flatMap(({ name }, place) => ((marks[place] ?? null) === null ? [] : [`${name} ${marks[place]}`]));
  const facts = cells.map((cell) => cell.join(' ').trim());
  const long = facts.filter(({ length }) => length > LONGEST_CELL);
  return html(
    'tr',
    { class: classes(has(step.actors[actor], 'down') && 'is-down') },
    actorHeader(context, actor, span('numbers', [...numbers, ...facts.filter((fact) => !long.includes(fact))].join(' · '))),
    offsets.map((offset) => entryCell(context, actor, old[offset - from], now[offset - from], offset)),
    long.length > 0 && html('td', { class: 'long' }, long.map((fact) => span('numbers', fact))),
  );
}

function actorHeader(context, actor, more) {
  const isInvolved = context.step.violations.some(({ actors }) => actors.includes(actor));
  const name = context.picture.actors[actor];
  return html(
    'th',
    { scope: 'row', class: classes(isInvolved && 'involved') },
    html('span', { class: 'actor', title: name }, isInvolved && '✗ ', named(name)),
    span('badges', badgesOf(context, actor)),
    more,
  );
}

/** The roles of an actor after a step, with changes. */
function badgesOf({ picture, step, before }, place) {
  const isSo = (look) => [step, before].map(({ actors }) => has(actors[place], look));
  const badges = [
    ['★ leads', 'leader', isSo('leads')],
    [picture.legend.group, 'member', isSo('member')],
    ['✖ down', 'bad', isSo('down')],
    ['╳ cut off', 'bad', [step, before].map((one) => isCutOff(one, one.actors[place]))],
    ['slow', 'bad', isSo('slow')],
  ];
  return badges.map(([text, kind, [now, then]]) => {
    if (now && then) return span(`badge ${kind}`, text);
    if (now) return span(`badge ${kind} fresh`, text, html('i', {}, ' new'));
    return then && html('del', { class: 'badge lost', title: 'no longer' }, text);
  });
}

function entryCell({ picture, step }, actor, before, entry, offset) {
  const change = entryChange(before, entry);
  const isViolating = step.violations.some((one) => one.offset === offset && one.actors.includes(actor));
  const kinds = classes(
    'cell',
    entry && `entry ${epochClass(entry.epoch)}`,
    change,
    offset === step.committed && 'edge',
    isViolating && 'violating',
  );
  const marks = picture.legend.marks.map(
    ({ name, meaning }, place) =>
      step.actors[actor].marks[place] === offset &&
      html('span', { class: 'mark', title: meaning }, signOf(place) + name),
  );
  return html(
    'td',
    { class: kinds },
    isViolating && span('flag', entry ? '✗ here' : '✗ no entry'),
    (change === 'gone' || change === 'replaced') &&
      ghost(isCompacted(before) ? 'snapshot' : `${before.text} ${shortEpoch(picture, before.epoch)}`),
    entry && html('span', { class: 'text', title: entry.text }, entry.text === '' ? '(empty)' : entry.text),
    span(
      'under',
      entry && span('epoch', isCompacted(entry) ? 'snapshot' : shortEpoch(picture, entry.epoch)),
      (change === 'new' || change === 'replaced') && span('tag', 'new'),
      marks,
    ),
  );
}

const ghost = (text) => html('del', { class: 'text', title: `removed in this step: ${text}` }, text);

/** If there are no logs: a table with a row for each actor, and a column for each fact. */
function drawActors(picture, index) {
  const context = contextOf(picture, index);
  const [old, now] = [context.before, context.step].map(({ actors }) => actors.map(({ cells }) => cells));
  const names = [...new Set(now.flat().map(([name]) => name))];
  const heads = names.map((name) => html('th', { scope: 'col' }, name || 'state'));
  const rows = now.map((cells, actor) => {
    const values = valuesOf(old[actor], cells);
    return html(
      'tr',
      {},
      actorHeader(context, actor),
      names.map((name) => html('td', {}, values.get(name))),
    );
  });
  return tableOf(`The state of each actor after step ${index}`, [html('tr', {}, html('td'), heads)], rows);
}

/** The table of a state: paths and values. */
function drawTable({ steps }, index) {
  const values = valuesOf((steps[index - 1] ?? steps[index]).table, steps[index].table);
  const rows = [...values].map(([name, all]) =>
    html('tr', {}, html('th', { scope: 'row' }, name || 'state'), html('td', {}, all)),
  );
  return tableOf(`The state after step ${index}`, [], rows);
}

/** For each name, the values after a step, with new ones marked, and the removed values. */
function valuesOf(before, after) {
  const changes = pairChanges(before, after);
  const values = new Map();
  const add = (name, ...parts) => {
    if (!values.has(name)) values.set(name, []);
    values.get(name).push(html('div', {}, ...parts));
  };
  for (const pair of after) {
    const change = changes.find((one) => one.pair === pair);
    const old = change?.old !== undefined && [ghost(change.old), ' '];
    add(pair[0], old, pair[1], change && [' ', span('tag', 'new')]);
  }
  for (const { name, old, pair } of changes) if (!pair) add(name, ghost(old));
  return values;
}
