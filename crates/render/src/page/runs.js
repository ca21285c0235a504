// Several runs of a model. Choosing another operation in the middle of a run creates a new run.

/**
 * The runs. Besides names and numbers, each has: `scenario`, its text; `keep`, the number of applied operations, if not
 * all; `hasEnded`, whether quiescence and recovery follow; `besides`, the additionally checked invariants; `past` and
 * `future`, the versions for undo and redo; `picture` and `step`, as last shown.
 */
const runs = [];
let run = null;
let runsSoFar = 0;

const newRun = (name, { scenario, keep, hasEnded, picture = null, besides, past = [], future = [], step }) => ({
  name,
  number: (runsSoFar += 1),
  scenario,
  keep,
  hasEnded,
  picture,
  besides: besides ?? expectedOf(scenario),
  past,
  future,
  step,
});

/** The invariant that a scenario expects to be violated. It may not be checked by default. */
function expectedOf(scenario) {
  try {
    return [JSON.parse(scenario).expect?.invariant].filter(Boolean);
  } catch {
    // The server will explain the error.
    return [];
  }
}

const textOfRun = ({ scenario, keep, hasEnded }) => ({ scenario, keep, hasEnded });

/** The number of operations of a run. */
const lengthOf = ({ steps }) => steps.findLastIndex(({ number }) => number !== null);

/** Loads the picture of a run if necessary. Returns false if a newer request replaced this one. */
async function drawn(one, kind) {
  if (one.picture) return true;
  const { scenario, keep, besides, hasEnded } = one;
  const answer = await ask('run', { scenario, keep, besides, has_ended: hasEnded }, kind);
  if (answer === null) return false;
  // The user may have opened it meanwhile.
  if (one.picture) return true;
  one.picture = developed(parseData(answer));
  one.scenario = one.picture.scenario;
  one.keep = undefined;
  return true;
}

/** Loads the runs that are not shown, for the marks of their tabs and for comparisons. */
async function drawOthers(compared) {
  const [other, all] = [runs[compared], [...runs]];
  for (const one of all) if (!one.picture && (await drawn(one, 'other run'))) drawRuns();
  if (!other) return;
  byId('compare').value = other.number;
  drawComparison();
}

/** Shows a run, by default at its last shown step. */
async function showRun(one, step = one.step) {
  if (!(await drawn(one))) return;
  run = one;
  openRun(one.picture, step ?? null);
  drawRuns();
  keepRuns();
}

function keepRuns() {
  const texts = runs.map(({ name, besides, past, future, step, ...one }) => ({ name, besides, past, future, step, ...textOfRun(one) }));
  const compared = runs.findIndex(({ number }) => String(number) === byId('compare').value);
  keep({ runs: texts, at: runs.indexOf(run), step: current, compared });
}

/** Changes a run. The previous version can be restored. */
async function change(one, text, step) {
  const changed = { ...one, picture: null, future: [], ...text, past: [...one.past, textOfRun(one)] };
  if (!(await drawn(changed))) return;
  Object.assign(one, changed);
  await showRun(one, step);
}

/** Undoes or redoes a change, depending on the lists `from` and `to`. */
async function goBack(from, to) {
  const text = run[from].at(-1);
  if (!text) return;
  const now = textOfRun(run);
  const changed = { ...run, ...text, picture: null };
  if (!(await drawn(changed))) return;
  changed[from] = run[from].slice(0, -1);
  changed[to] = [...run[to], now];
  Object.assign(run, changed);
  await showRun(run, lengthOf(run.picture));
}

async function addRun(name, text, step) {
  const one = newRun(freeName(name), text);
  if (!(await drawn(one))) return;
  runs.push(one);
  await showRun(one, step);
}

/** A name that no run has yet. */
function freeName(base) {
  const names = new Set(runs.map(({ name }) => name));
  if (!names.has(base)) return base;
  let number = 2;
  while (names.has(`${base} ${number}`)) number += 1;
  return `${base} ${number}`;
}

function drawRuns() {
  const tab = (one) =>
    button(
      {
        class: 'run',
        'aria-pressed': String(one === run),
        onclick: () => attempt(() => showRun(one)),
      },
      one.picture?.violations.length > 0 && '✗ ',
      named(one.name),
    );
  fill('runs', runs.map(tab));
  const clean = document.querySelector('#eyebrow .verdict.clean');
  if (clean && !run.hasEnded) clean.textContent = '✓ Clean so far';
  byId('undo').disabled = run.past.length === 0;
  byId('redo').disabled = run.future.length === 0;
  // Nodes in another language have no Rust test.
  byId('save-rs').disabled = run.picture.rust_test[0] === '';
  byId('close').disabled = runs.length < 2;
  byId('runs').querySelector('[aria-pressed=true]')?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  const others = runs.filter((one) => one !== run && one.picture);
  byId('compare').parentElement.hidden = others.length === 0;
  const chosen = byId('compare').value;
  fill(
    'compare',
    html('option', { value: '' }, 'nothing'),
    others.map((one) => html('option', { value: one.number }, one.name)),
  );
  byId('compare').value = others.some((one) => String(one.number) === chosen) ? chosen : '';
  drawComparison();
}

function closeRun() {
  const place = runs.indexOf(run);
  const [closed] = runs.splice(place, 1);
  const back = () => {
    runs.splice(place, 0, closed);
    return showRun(closed);
  };
  fill('said', html('p', {}, named(closed.name), ' is closed. ', button({ class: 'link', onclick: () => attempt(back) }, 'Reopen')));
  return showRun(runs[Math.max(0, place - 1)]);
}

/** Shows the state of another run at its last shown step, and marks the differences from this run. */
function drawComparison() {
  const other = runs.find(({ number }) => String(number) === byId('compare').value);
  fill('other');
  if (!other?.picture) return;
  const step = Math.min(other.step ?? Infinity, other.picture.steps.length - 1);
  const here = tablesOf(picture, current);
  const there = tablesOf(other.picture, step);
  const cellOf = (tables, place, row, column) => tables[place]?.rows[row]?.cells[column];
  let differences = 0;
  const count = (from, to, isShown) =>
    from.forEach((table, place) => {
      for (const [row, cells] of [...table.rows].entries()) {
        for (const [column, cell] of [...cells.cells].entries()) {
          const twin = cellOf(to, place, row, column);
          // The cells of both states were compared in the first pass.
          if (twin && (!isShown || textOf(twin) === textOf(cell))) continue;
          if (!twin && textOf(cell) === '') continue;
          if (isShown) cell.classList.add('differs');
          differences += 1;
        }
      }
    });
  count(there, here, true);
  count(here, there, false);
  fill(
    'other',
    html('h2', {}, named(other.name), ` after step ${step}: `, plural(differences, 'difference')),
    there.map((table) => html('div', { class: 'scroll' }, table)),
  );
}

function tablesOf(of, step) {
  const redraw = { isOfStep: true, draw: () => {} };
  const logs = of.actors.length === 0 ? [] : of.hasLogs ? [drawLogs(of, step, redraw)].flat().slice(-1) : [drawActors(of, step)];
  return [...logs, drawTable(of, step)].filter((table) => table.rows.length > 0);
}

/** The text of a cell, without the changes of the last step. */
function textOf(cell) {
  const copy = cell.cloneNode(true);
  for (const change of copy.querySelectorAll('del, .tag, .flag')) change.remove();
  return copy.textContent.replace(/\s+/g, ' ').trim();
}
