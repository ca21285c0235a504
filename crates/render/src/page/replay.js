// The page of one run. It shows a step, and moves between steps.

let picture = null;
let last = 0;
let violated = 0;
let folds = [];
let current = 0;
let room = 0;
let view = null;
const opened = new Set();
/** Called whenever another step is shown. */
let whenShown = () => {};

/** Shows a run at `step`; by default at the first violation, or at the end if there is none. */
function openRun(run, step) {
  picture = run;
  last = run.steps.length - 1;
  violated = run.violations[0]?.step ?? last;
  folds = foldsOf(run);
  opened.clear();
  current = step ?? run.violations[0]?.step ?? run.cycle?.to ?? last;
  drawHead(run, go);
  drawStall(run);
  drawStory(run, go);
  drawRemedies(run, go);
  drawScenario(run);
  drawLegends(run);
  byId('slider').max = last;
  const marks = [...new Set(run.violations.map((violation) => violation.step))].map((marked) => {
    const mark = html('span', { class: marked === violated ? 'main' : null }, '✗');
    mark.style.setProperty('--at', last === 0 ? 0 : marked / last);
    return mark;
  });
  fill('ticks', marks);
  byId('to-violation').hidden = run.violations.length === 0;
  byId('logs').hidden = run.actors.length === 0;
  drawRows();
  go(current, false);
}

function stepInHash(most) {
  const found = /^#step=(\d+)$/.exec(location.hash);
  return found ? Math.min(Number(found[1]), most) : undefined;
}

/** Shows a step. `isAsked` is false for the first one, which is neither announced nor added to the address. */
function go(index, isAsked = true) {
  current = Math.max(0, Math.min(last, index));
  unfold(current);
  // A plot pushes the steps out of the first screen.
  if (isAsked && !byId('stall').hidden) byId('diagram').scrollIntoView({ block: 'nearest' });
  drawStep();
  if (!isAsked) return;
  byId('live').textContent = spoken(current);
  try {
    history.replaceState(null, '', `#step=${current}`);
  } catch {
    // Browsers can forbid this on file: URLs; the page works without it.
  }
}

function unfold(index) {
  const keys = folds
    .filter(({ from, to }) => from <= index && index <= to)
    .map(({ from }) => `steps ${from}`);
  if (keys.every((key) => opened.has(key))) return;
  keys.forEach((key) => opened.add(key));
  drawRows();
}

function spoken(index) {
  const step = picture.steps[index];
  const parts = [`${stepName(picture, index)}: ${step.words}${step.answer ? ` — ${step.answer}` : ''}.`];
  if (step.committed !== null) parts.push(`${picture.legend.committed} ${step.committed}.`);
  for (const leader of thoseWho(step, 'leads')) parts.push(`${shown(picture.actors[leader])} leads.`);
  // Without lanes, the changes are the main information.
  if (picture.actors.length === 0) parts.push(...changesIn(picture, index).map(({ text }) => `${text}.`));
  for (const violation of step.violations)
    parts.push(`Violated: ${violation.invariant}: ${evidenceOf(picture, violation)}.`);
  return parts.join(' ');
}

/** Draws the diagram. Its layout changes when a fold is toggled or the room changes. */
function drawRows() {
  const container = byId('diagram');
  room = container.clientWidth;
  const geometry = geometryOf(picture, folds, room);
  const { rows, height } = rowsOf(picture, folds, opened, geometry, (row) =>
    heightOfWords({ ...picture.steps[row.index], words: wordsOfRow(picture, row) }, geometry),
  );
  const { words, number, tick, lane: column, width } = geometry;
  for (const [name, size] of Object.entries({ words, number, tick, column, width }))
    container.style.setProperty(`--${name}`, `${size}px`);
  view = new View(container, layOut(picture, rows, height, geometry), operationRow);
  view.drawing.addEventListener('click', (event) => {
    const y = event.clientY - view.drawing.getBoundingClientRect().top;
    const row = rows.find(({ top, height: size }) => y >= top && y < top + size);
    if (row?.kind !== 'step') return;
    go(row.index);
    focusCurrent();
  });
  container.replaceChildren(laneNames(geometry), html('div', { class: 'rows' }, view.list, view.drawing));
  view.fill();
}

/** An ISR is what a message is about, so its text gets more lines. */
const MOST_LINES_WITH_ISR = 8;
const namesIsr = (words) => isrIn(words) !== undefined;

function heightOfWords({ number, phase, words, answer }, { isNarrow, words: width, number: column }) {
  const free = isNarrow ? width - 14 : width - column - 24;
  // All digits have the same width, so only few words of a long run must be measured.
  const widthOf = (text) => measure(text.replace(/\d/g, '0'), '600 13px system-ui, sans-serif');
  const lines = (text, most = isNarrow ? 9 : 3) => {
    // In a narrow column, the number is on the first line.
    let [count, used] = [1, isNarrow ? 24 : 0];
    for (const word of text.split(' ')) {
      const needed = widthOf(`${word} `);
      if (used > 0 && used + needed > free + 4) [count, used] = [count + 1, 0];
      count += Math.floor(needed / (free + 4));
      used += needed;
    }
    return Math.min(most, count);
  };
  // A phase has a line of its own, unless the column is narrow.
  const ofWords = number === null && isNarrow ? lines(`${phase}: ${words}`) : lines(words, namesIsr(words) ? MOST_LINES_WITH_ISR : undefined) + Number(number === null);
  const ofAnswer = ['', 'done'].includes(answer) ? 0 : lines(`→ ${answer}`, 2);
  return 14 + 17 * (ofWords + ofAnswer);
}

function laneNames({ tick, overall }) {
  const isBare = picture.actors.length === 0;
  return html(
    'div',
    { class: 'lanes', 'aria-hidden': 'true' },
    span('corner', 'operation'),
    span('when', tick > 20 ? 'tick' : ''),
    picture.actors.map((name) => html('span', { class: 'name', title: name }, named(name))),
    overall > 0 && span('name overall', isBare ? 'what it changed' : 'overall'),
  );
}

function operationRow(row) {
  const item = html('li', { class: row.top === 0 ? `${row.kind} is-first` : row.kind });
  item.style.height = `${row.height}px`;
  if (row.kind === 'fold') {
    item.append(foldButton(row, 'unfold', row.isOpen, `${row.isOpen ? '▾' : '▸ …'} ${row.words}`));
    return item;
  }
  const { number, answer, refused, phase } = picture.steps[row.index];
  const words = wordsOfRow(picture, row);
  const numbers = row.first < row.index ? `${row.first}–${row.index}` : String(row.index);
  const attributes = {
    class: refused ? 'operation refused' : 'operation',
    'data-step': row.index,
    ...currentness(row.index),
    onclick: () => go(row.index),
  };
  const told = span(
    'told',
    span('number', row.violations.length > 0 && '✗ ', isAgain(picture, row.index) && '∞ ', numbers),
    ' ',
    number === null && span('phase', `${phase}: `),
    html('span', { class: namesIsr(words) ? 'words long' : 'words', title: words }, withNames(picture, words)),
    answer === 'done' || answer === ''
      ? span('unseen', ` — ${answer}`)
      : html('span', { class: 'answer', title: answer }, refused ? '⊘ ' : '→ ', answer),
  );
  item.append(button(attributes, told));
  if (row.isLong) {
    const isOpen = row.hidden === 0;
    const label = isOpen ? '▾ fewer events' : `▸ … ${row.hidden} more events`;
    const more = foldButton(row, 'unfold inner', isOpen, label);
    if (!isOpen) more.style.top = `${row.moments.find(({ isHidden }) => isHidden).at - 10}px`;
    item.append(more);
  }
  return item;
}

const foldButton = (row, kind, isOpen, label) =>
  button(
    { class: kind, 'data-fold': row.key, 'aria-expanded': String(isOpen), onclick: () => toggle(row) },
    label,
  );

/** Opens or closes a fold, and preserves the focus. */
function toggle({ key, from, to }) {
  const container = byId('diagram');
  const hasFocus = document.activeElement.dataset?.fold === key;
  const { scrollTop } = container;
  if (opened.delete(key)) {
    // The selected step must stay visible.
    if (from <= current && current <= to) go(from - 1);
  } else opened.add(key);
  drawRows();
  drawStep();
  container.scrollTop = scrollTop;
  view.fill();
  if (hasFocus) container.querySelector(`[data-fold='${key}']`)?.focus({ preventScroll: true });
}

function drawStep() {
  drawBar();
  markCurrent();
  drawState(true);
  drawDetails();
  whenShown();
}

/** Draws the state after the step. `isOfStep` is false if only another part of the logs was selected. */
function drawState(isOfStep) {
  const { committed, facts } = picture.steps[current];
  const place = current === 0 ? 'at the start' : `after step ${current}`;
  const agreed = committed === null ? '' : `: ${picture.legend.committed} ${committed}`;
  byId('logs-title').textContent = `${picture.hasLogs ? 'Logs' : 'State'} ${place}${agreed}`;
  const was = new Map(picture.steps[Math.max(0, current - 1)].facts);
  showTerms(
    'whole',
    facts.map(([name, now]) => [
      name,
      was.get(name) !== now && was.has(name) && [html('del', {}, was.get(name)), ' '],
      now,
    ]),
  );
  const logs = byId('logs');
  const left = logs.scrollLeft;
  const redraw = { isOfStep, draw: () => drawState(false) };
  fill('logs', picture.hasLogs ? drawLogs(picture, current, redraw) : drawActors(picture, current));
  logs.scrollLeft = left;
  const focus = logs.querySelector('th.focus') ?? logs.querySelector('td.violating, th.violated, td.new, td.gone, td.replaced');
  const column = logs.querySelector('th')?.offsetWidth;
  if (focus?.matches('.focus')) logs.scrollLeft = focus.offsetLeft - (column + logs.clientWidth - focus.offsetWidth) / 2;
  else if (focus) reveal(logs, focus, column);
  const table = drawTable(picture, current);
  byId('table').hidden = table.rows.length === 0;
  fill('table', table);
  const change = table.querySelector('del, .tag')?.closest('tr');
  if (change) revealBelow(byId('table'), change);
}

function drawBar() {
  const slider = byId('slider');
  slider.value = current;
  const step = picture.steps[current];
  slider.setAttribute('aria-valuetext', `${stepName(picture, current)}: ${step.words}`);
  fill('position', html('b', {}, `${current} / ${last}`), ' ', step.words);
  byId('previous').disabled = current === 0;
  byId('next').disabled = current === last;
}

/** The attributes of a list item that show whether its step is selected. */
const currentness = (index) =>
  index === current ? { tabindex: 0, 'aria-current': 'step' } : { tabindex: -1, 'aria-current': null };

function markCurrent() {
  const row = view.rowOf(current);
  if (row) {
    bringIntoSight(row);
    byId('here').setAttribute('y', row.top);
    byId('here').setAttribute('height', row.height);
  }
  view.fill();
  for (const button of document.querySelectorAll('.operation, #story button')) {
    const isCurrent = Number(button.dataset.step) === current;
    if (button.matches('.operation')) button.tabIndex = isCurrent ? 0 : -1;
    if (isCurrent) button.setAttribute('aria-current', 'step');
    else button.removeAttribute('aria-current');
  }
}

function bringIntoSight({ top, height }) {
  const container = byId('diagram');
  const head = container.querySelector('.lanes').offsetHeight;
  const seen = seenHeight(container) - head - 12;
  const [from, to] = [container.scrollTop, container.scrollTop + seen];
  if (top >= from + 12 && top + height <= to) return;
  // A violation is marked at the end of its step. For other steps, the start is more important.
  const isBroken = picture.steps[current].violations.length > 0;
  if (height > seen) container.scrollTop = isBroken ? top + height - seen : top - 12;
  else container.scrollTop = top + height / 2 - (height + 120 > seen ? seen / 2 : seen * 0.6);
}

/** The visible height of a container. */
function seenHeight(container) {
  const { top } = container.getBoundingClientRect();
  return Math.max(160, Math.min(container.clientHeight, innerHeight - Math.max(0, top)));
}

/** Scrolls a container vertically until a part of it is visible. */
function revealBelow(container, { offsetTop: top, offsetHeight: height }) {
  const { scrollTop, clientHeight } = container;
  if (top < scrollTop || top + height > scrollTop + clientHeight) container.scrollTop = top - 40;
}

/** Scrolls a container horizontally until a part of it is visible beside the fixed column. */
function reveal(container, part, column) {
  const { offsetLeft: start, offsetWidth: width } = part;
  const { scrollLeft, clientWidth } = container;
  if (start < scrollLeft + column) container.scrollLeft = start - column - 10;
  else if (start + width > scrollLeft + clientWidth) container.scrollLeft = start + width - clientWidth + 10;
}

/** Maximum number of listed events of a step; the diagram shows all. */
const EVENTS_MAX = 400;

const LONGEST_TITLE = 140;

function drawDetails() {
  const step = picture.steps[current];
  // The text of a step can abbreviate its message.
  const whole = typeof step.operation?.message === 'string' ? step.operation.message : step.words;
  const isAbbreviated = !clipped(step.words, LONGEST_TITLE).includes(whole);
  const tick = step.tick === null ? '' : `, tick ${step.tick}`;
  fill(
    'step-title',
    `In step ${current}${tick}: `,
    html('span', {}, clipped(step.words, LONGEST_TITLE)),
    step.answer && ` → ${step.answer}`,
  );
  const changes = changesIn(picture, current);
  // The text of a single step already describes its event.
  const events = step.events.filter((event) => wordsOf(picture, event) !== '');
  const more = events.length - EVENTS_MAX;
  const list = html(
    'ol',
    { class: 'told-events' },
    events.slice(0, EVENTS_MAX).map((event) => {
      const fate = arrivalIn(picture, event)?.fate;
      const symbol = { dropped: '✕ ', rejected: '⊘ ' }[fate] ?? '';
      return html(
        'li',
        {},
        symbol,
        event.actor !== null && html('b', {}, named(picture.actors[event.actor]), ' '),
        wordsOf(picture, event),
        event.tick !== step.tick && html('small', {}, ` tick ${event.tick}`),
      );
    }),
    more > 0 && html('li', {}, `… and ${more} more, which ${picture.program} replay --trace prints`),
  );
  const count = plural(events.length, 'event');
  fill(
    'step',
    step.violations.map((violation) =>
      html(
        'p',
        { class: 'broken' },
        html('b', {}, `✗ ${violation.invariant}: `),
        asEvidence(violation, evidenceOf(picture, violation)),
      ),
    ),
    changes.length === 0
      ? events.length === 0 && html('p', { class: 'nothing' }, current === 0 ? 'Initial state.' : 'Nothing changed.')
      : html(
          'ul',
          { class: 'changes' },
          changes.map(({ text }) => html('li', {}, text)),
        ),
    events.length > 0 &&
      html('details', { open: events.length <= 16 }, html('summary', {}, `${count}, in order`), list),
    isAbbreviated && html('details', {}, html('summary', {}, 'The full text'), html('code', {}, whole)),
  );
}

/** Whether a key is meant for the page, and not for the browser, the help or a box that takes text. */
const isShortcut = ({ ctrlKey, altKey, metaKey, target }) =>
  !(ctrlKey || altKey || metaKey || byId('help').open) &&
  !target.closest('input:not([type=range], [type=checkbox], [type=file]), select, textarea');

/** Moves between steps with keys, unless the focused element uses them. */
function onKey(event) {
  if (!isShortcut(event)) return;
  const { target, key } = event;
  if (key === '?') byId('help').showModal();
  else if (key === 'v' && picture.violations.length > 0) go(violated);
  else {
    const isInList = target.matches('.operation');
    const moves = { ArrowLeft: current - 1, ArrowRight: current + 1, Home: 0, End: last };
    if (isInList || target.id === 'slider')
      Object.assign(moves, { ArrowUp: current - 1, ArrowDown: current + 1 });
    if (!(key in moves) || scrolls(target, key)) return;
    go(moves[key]);
    if (isInList) focusCurrent();
  }
  event.preventDefault();
}

/** Whether a key scrolls the focused element. */
function scrolls(target, key) {
  if (!target.matches('.scroll, .side')) return false;
  const isSideways = key === 'ArrowLeft' || key === 'ArrowRight';
  return isSideways ? target.scrollWidth > target.clientWidth : target.scrollHeight > target.clientHeight;
}

const focusCurrent = () => byId('diagram').querySelector('[aria-current]').focus({ preventScroll: true });

/** Of runs with more steps, only the visible part is printed. */
const PRINTED_MAX = 500;

/** Initializes the parts of the page that do not depend on the run. */
function startPage() {
  startTheme(byId('theme'));
  const slider = byId('slider');
  slider.addEventListener('input', () => go(Number(slider.value)));
  byId('previous').addEventListener('click', () => go(current - 1));
  byId('next').addEventListener('click', () => go(current + 1));
  byId('to-violation').addEventListener('click', () => go(violated));
  byId('help-open').addEventListener('click', () => byId('help').showModal());
  byId('diagram').addEventListener('scroll', () => requestAnimationFrame(() => view.fill()), {
    passive: true,
  });
  addEventListener('beforeprint', () => view.fill(picture.steps.length <= PRINTED_MAX));
  document.addEventListener('keydown', onKey);
  addEventListener('hashchange', () => go(stepInHash(last) ?? current));
  new ResizeObserver(() => {
    if (byId('diagram').clientWidth !== room) {
      drawStall(picture);
      drawRows();
      markCurrent();
    } else view.fill();
  }).observe(byId('diagram'));
}
