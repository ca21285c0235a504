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
  context.focus = focusOf(context);
  if (redraw.isOfStep) firstColumn = columnsFrom(context.focus);
  const least = firstOwnColumn(context);
  const isWhole = columns - least < COLUMNS_MAX;
  const from = isWhole ? least : Math.max(least, Math.min(firstColumn, columns - COLUMNS_OF_PART + 1));
  const to = isWhole ? columns : from + COLUMNS_OF_PART - 1;
  context.least = least;
  context.offsets = Array.from({ length: to - from + 1 }, (_, place) => from + place);
  const table = tableOf(
    `The logs after step ${index}, one row per actor, one column per offset`,
    [commitRow(context), offsetRow(context)],
    step.actors.map((_, actor) => logRow(context, actor)),
  );
  table.classList.toggle('at-zero', step.committed === 0);
  return isWhole ? [table] : [partOf(context, from, to, columns, redraw.draw), table];
}

const tableOf = (caption, head, rows) =>
  html(
    'table',
    { class: 'logs' },
    html('caption', { class: 'unseen' }, caption),
    html('thead', {}, head),
    html('tbody', {}, rows),
  );

/** An actor without marks and entries, such as a controller, has no log. */
const logsIn = ({ actors }) => actors.filter(({ log, marks }) => log !== 0 || marks.length > 0).map(({ log }) => log);

/** The last offset that a snapshot has replaced, or 0. */
function snapshotEnd({ logs }, log) {
  let here = log;
  while (here !== 0 && !isCompacted(logs.entries[here - 1])) here = logs.entries[here - 1].after;
  return logs.end(here);
}

/** The last offset that all logs have in their snapshots. Its column stands for the earlier ones too. */
function firstOwnColumn({ picture, step, before }) {
  const logs = step.actors.map(({ log }, actor) => log || before.actors[actor].log).filter((log) => log !== 0);
  if (logs.length === 0) return 1;
  const violated = step.violations.map(({ offset }) => offset).filter((offset) => offset > 0);
  return Math.max(1, Math.min(...logs.map((log) => snapshotEnd(picture, log)), ...violated));
}

/** The first offset at which the logs differ, or 0. An entry in a snapshot differs from no other entry. */
function firstDifference(picture, logs) {
  const longest = Math.max(0, ...logs.map((log) => picture.logs.end(log)));
  const all = logs.map((log) => picture.logs.between(log, 0, longest));
  const differs = (_, index) => {
    const entries = all.map((log) => log[index]);
    const known = entries.find((entry) => entry && !isCompacted(entry)) ?? entries[0];
    return entries.some((entry) => !sameEntry(known, entry));
  };
  return Array.from({ length: longest }).findIndex(differs) + 1;
}

/**
 * The offset that a step is about: the offset of its violation, or else the first changed offset. A later phase may
 * change all, so there it is where the logs differ, or where they end.
 */
function focusOf({ picture, step, before }) {
  const offset = step.violations.find((violation) => violation.offset > 0)?.offset;
  if (offset !== undefined) return offset;
  if (step.number === null) return firstDifference(picture, logsIn(step)) || picture.logs.end(logsIn(step)[0] ?? 0);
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

function partOf({ picture, least }, from, to, columns, draw) {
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
    move('◀ earlier', from - COLUMNS_OF_PART + COLUMNS_AROUND, from === least),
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

function offsetRow({ picture, step, offsets, index, focus, least }) {
  return html(
    'tr',
    {},
    html('th', { scope: 'col' }, 'offset →'),
    offsets.map((offset) => {
      const isViolated = step.violations.some((violation) => violation.offset === offset);
      const isFocus = step.number === null && offset === Math.max(focus, least);
      return html(
        'th',
        { scope: 'col', class: classes(offset === step.committed && 'edge', isViolated && 'violated', isFocus && 'focus') },
        isViolated && '✗ ',
        offset === least && least > 1 && '… ',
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
  const { marks, cells, log } = step.actors[actor];
  const snapshot = snapshotEnd(picture, log || before.actors[actor].log);
  const rest = Math.max(from, Math.min(snapshot, to) + 1);
  const { marks: names } = picture.legend;
  const numbers = names.flatMap(({ name }, place) => ((marks[place] ?? null) === null ? [] : [`${name} ${marks[place]}`]));
  const facts = cells.map((cell) => cell.join(' ').trim());
  const long = facts.filter(({ length }) => length > LONGEST_CELL);
  return html(
    'tr',
    { class: classes(has(step.actors[actor], 'down') && 'is-down') },
    actorHeader(context, actor, span('numbers', [...numbers, ...facts.filter((fact) => !long.includes(fact))].join(' · '))),
    rest > from && snapshotCell(context, actor, snapshot, rest - from),
    offsets.slice(rest - from).map((offset) => entryCell(context, actor, old[offset - from], now[offset - from], offset)),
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

/** One cell for all entries up to `end`. If the log is empty, the step has removed them. */
function snapshotCell({ picture, step }, actor, end, columns) {
  const isGone = step.actors[actor].log === 0;
  const isViolating = step.violations.some(({ offset, actors }) => offset > 0 && offset <= end && actors.includes(actor));
  return html(
    'td',
    { class: classes('cell', isGone ? 'gone' : 'snapshot', isViolating && 'violating'), colspan: columns, 'data-entries': end },
    html(
      'div',
      {},
      isViolating && span('flag', '✗ here'),
      isGone ? ghost('snapshot') : span('text', 'snapshot'),
      span('under', span('epoch', `up to ${shownOffset(picture, end)}`), marksAt(picture, step.actors[actor], end)),
    ),
  );
}

const marksAt = ({ legend }, { marks }, offset) =>
  legend.marks.map(
    ({ name, meaning }, place) => marks[place] === offset && html('span', { class: 'mark', title: meaning }, signOf(place) + name),
  );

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
  return html(
    'td',
    { class: kinds },
    isViolating && span('flag', entry ? '✗ here' : '✗ no entry'),
    (change === 'gone' || change === 'replaced') &&
      ghost(isCompacted(before) ? 'snapshot' : `${before.text} ${shortEpoch(picture, before.epoch)}`),
    entry && html('span', { class: 'text', title: entry.text }, entry.text === '' ? '(empty)' : entry.text),
    span(
      'under',
      entry && span('epoch', shortEpoch(picture, entry.epoch)),
      (change === 'new' || change === 'replaced') && span('tag', 'new'),
      marksAt(picture, step.actors[actor], offset),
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
