// The page of `ui`: the possible next operations, the properties, and a search from the shown state.

/** Number of states searched automatically, and the maximum on request. */
const AHEAD = 2000;
const AHEAD_MAX = 200_000;

/** Number of shown operations of one kind; the others are shown on request. */
const OFFERS_SHOWN = 40;

/** The server's answer about the shown state. */
let here = null;

/** Performs an action of the user, and shows errors. */
function attempt(work) {
  fill('said');
  return quietly(work);
}

/** Performs an action that the user did not request. Earlier messages stay. */
async function quietly(work) {
  try {
    await work();
  } catch (error) {
    if (isOfPage(error)) reportError(error);
    else complain(error.message);
  }
}

/** Whether an error is a bug of this page. Those of the server and of the user's input are plain errors. */
const isOfPage = (error) => error.name !== 'Error';

const complain = (words) => byId('said').append(html('p', { class: 'broken' }, words));

/** A question about the state after a step: the operations that lead to it. */
const upTo = (step) => ({
  scenario: run.scenario,
  besides: run.besides,
  keep: Math.min(step, lengthOf(picture)),
});

/** Requests information about another step. */
let soon = 0;
function onStep() {
  run.step = current;
  here = null;
  fill('offers', html('p', { class: 'nothing' }, '…'));
  fill('ahead');
  drawComparison();
  clearTimeout(soon);
  soon = setTimeout(() => quietly(lookAround), 60);
}

async function lookAround() {
  const answer = await ask('here', upTo(current));
  if (answer === null) return;
  here = parseData(answer);
  drawOffers();
  if (isFocusWanted) byId('offers').querySelector('button')?.focus();
  isFocusWanted = false;
  drawChecks();
  byId('end').hidden = !here.can_be_left;
  fill('end', run.hasEnded ? 'Continue stepping' : 'Run until idle');
  fill(
    'conditions',
    here.conditions.slice(0, 200).map((condition) => html('option', { value: condition })),
  );
  keepRuns();
  if (here.over === null) await lookAhead('', AHEAD);
}

/** Whether to focus the list of next operations, because the user chose the last operation from it. */
let isFocusWanted = false;

/** Applies offered operations. In the middle of a run, this creates a new run. */
async function take(places, { step = current, hasEnded = false } = {}) {
  isFocusWanted = byId('offers').contains(document.activeElement);
  const question = upTo(step);
  const { keep } = question;
  const isAtEnd = keep === lengthOf(picture);
  const answer = await ask('run', { ...question, take: places, has_ended: hasEnded });
  if (answer === null) return;
  const taken = developed(parseData(answer));
  // Different operations can have the same short text.
  const [next, own] = [taken, picture].map(({ steps }) => JSON.stringify(steps[keep + 1]?.operation));
  if (!isAtEnd && !hasEnded && places.length === 1 && next === own) return go(keep + 1);
  const text = { scenario: taken.scenario, keep: undefined, hasEnded, picture: taken };
  const end = hasEnded ? undefined : keep + places.length;
  if (isAtEnd) return change(run, text, end);
  const { scenario, besides } = run;
  await addRun('another way', { ...text, besides, past: [{ scenario, keep, hasEnded: false }] }, end);
}

function drawOffers() {
  const wanted = byId('filter').value.toLowerCase();
  const isAll = byId('all').checked;
  const offers = here.offers.map((offer, place) => ({ ...offer, place }));
  const leads = ({ is_refused: isRefused, changes }) => !isRefused && changes;
  const shown = offers.filter(
    (offer) => (isAll || leads(offer)) && offer.words.toLowerCase().includes(wanted),
  );
  const kinds = new Map();
  for (const offer of shown) kinds.set(offer.kind, [...(kinds.get(offer.kind) ?? []), offer]);
  const left = offers.filter((offer) => !leads(offer)).length;
  fill('left', left > 0 && `also ${plural(left, 'operation')} that would be refused or change nothing`);
  byId('all').parentElement.hidden = left === 0;
  const nothing = here.over ? `The run has ended: ${here.over}.` : 'No operation is possible.';
  fill(
    'offers',
    [...kinds].map(([kind, all]) => groupOf(kind, all)),
    shown.length === 0 && html('p', { class: 'nothing' }, wanted ? 'No operation matches.' : nothing),
  );
}

function groupOf(kind, offers) {
  const rest = offers.slice(OFFERS_SHOWN);
  const name = kind.replaceAll('_', ' ');
  const list = html('ul', { 'aria-label': name }, offers.slice(0, OFFERS_SHOWN).map(drawOffer));
  const group = html('div', { class: 'offers-of-kind' }, html('h3', {}, name), list);
  if (rest.length === 0) return group;
  const more = button({ class: 'link', onclick: () => item.replaceWith(...rest.map(drawOffer)) }, `${rest.length} more`);
  const item = html('li', {}, more);
  list.append(item);
  return group;
}

function drawOffer({ words, answer, is_refused: isRefused, changes, violates, place }) {
  const news = ['', 'done'].includes(answer) ? '' : `${isRefused ? '⊘' : '→'} ${answer}`;
  return html(
    'li',
    {},
    button(
      { class: 'offer', disabled: isRefused, title: news, onclick: () => attempt(() => take([place])) },
      html('b', { title: words }, clipped(words, LONGEST_TITLE)),
      violates.length > 0 && span('bad', ` ✗ violates ${violates.join(', ')}`),
      !changes && !isRefused && span('soft', ' changes nothing'),
      isRefused && span('soft', ` ${news}`),
    ),
  );
}

/** Lists the properties, and their number for each verdict. */
function drawChecks() {
  const order = ['violated', 'undecided', 'not tested', 'not checked', 'holds'];
  const sorted = [...here.checks].sort((one, other) => order.indexOf(one.verdict) - order.indexOf(other.verdict));
  const counts = order
    .map((verdict) => [verdict, sorted.filter((check) => check.verdict === verdict).length])
    .filter(([, count]) => count > 0);
  const words = { holds: 'hold' };
  fill('checks-title', 'Invariants: ', counts.map(([verdict, count]) => `${count} ${words[verdict] ?? verdict}`).join(', '));
  fill(
    'checks',
    sorted.map(({ name, statement, verdict, tested, evidence, operation }) =>
      html(
        'li',
        { title: statement, class: verdict === 'violated' ? 'bad' : null },
        verdict === 'violated' && '✗ ',
        html('b', {}, name),
        ` ${verdict}`,
        tested > 0 && verdict === 'holds' && `, tested ${plural(tested, 'time')}`,
        operation !== null && [
          ' at ',
          button({ class: 'link', onclick: () => go(operation) }, `step ${operation}`),
          `: ${evidence}`,
        ],
      ),
    ),
  );
}

/** Searches for a path from the shown state to a goal or a violation. */
async function lookAhead(goal, states) {
  const step = current;
  const stop = () => {
    stopAsking('ahead');
    fill('ahead');
  };
  fill('ahead', 'Looking ahead … ', button({ class: 'link', onclick: stop }, 'Stop'));
  let answer;
  try {
    answer = await ask('ahead', { ...upTo(step), goal, states });
  } catch (error) {
    fill('ahead');
    if (goal === '' || isOfPage(error)) throw error;
    fill('ahead', html('p', { class: 'broken' }, withCode(error.message)));
    byId('ahead').scrollIntoView({ block: 'nearest' });
    return;
  }
  if (answer === null || step !== current) return;
  const ahead = parseData(answer);
  const show = () => attempt(() => take([], { step, hasEnded: true }));
  fill(
    'ahead',
    goal === '' &&
      ahead.if_left !== '' &&
      html('p', {}, span('bad', `If run until idle: ✗ ${ahead.if_left} `), button({ onclick: show }, 'Show')),
    ahead.found ? foundInWords(ahead.found, step) : notFoundInWords(goal, states, ahead),
  );
  if (goal !== '') byId('ahead').scrollIntoView({ block: 'nearest' });
}

function foundInWords({ take: places, words, what, is_at_the_end: isAtTheEnd }, step) {
  const isGoal = what === VOCABULARY.goal;
  if (places.length === 0) return [span('found', 'This state already matches.')];
  const end = isAtTheEnd ? ', after running until idle' : '';
  const where = `${isGoal ? 'There' : `✗ ${what}`}: in ${plural(places.length, 'more step')}${end}`;
  return [
    span(isGoal ? 'found' : 'bad', where),
    ' ',
    button({ id: 'go-there', onclick: () => attempt(() => take(places, { step, hasEnded: isAtTheEnd })) }, 'Go there'),
    html(
      'ol',
      {},
      words.slice(0, 20).map((one) => html('li', {}, clipped(one, LONGEST_TITLE))),
    ),
  ];
}

function notFoundInWords(goal, states, { is_exhausted: isExhausted, depth, states: seen }) {
  const what = goal === '' ? 'No new violation' : 'No such state';
  const reach = isExhausted ? 'on any path from here within the bounds of explore' : `in ${plural(depth, 'more step')}`;
  return [
    `${what} ${reach}, of ${plural(seen, 'state')}. `,
    !isExhausted &&
      states < AHEAD_MAX &&
      button({ onclick: () => attempt(() => lookAhead(goal, states * 10)) }, 'Look further'),
  ];
}

/** Creates the parts of this page that pages of finished runs lack. */
function buildWalk(models) {
  const key = ([name, words]) => html('div', {}, html('dt', {}, html('kbd', {}, name)), html('dd', {}, words));
  document.querySelector('#help dl').append(...Object.entries(KEYS).map(([name, [, words]]) => key([name, words])));
  const tool = (id, words, key, work) =>
    button({ id, title: key && `key: ${key}`, onclick: () => attempt(work) }, words);
  const ended = () => change(run, { hasEnded: !run.hasEnded });
  const model = html(
    'select',
    { id: 'model', 'aria-label': 'A new run of a model' },
    html('option', { value: '' }, '+ new run'),
    models.map(({ name }, place) => html('option', { value: place }, `of ${name}`)),
  );
  model.addEventListener('change', () => {
    const chosen = models[model.value];
    model.value = '';
    if (chosen) attempt(() => addRun(chosen.name, { scenario: chosen.scenario, hasEnded: false }));
  });
  const file = html('input', { type: 'file', id: 'file', accept: '.json', multiple: true, class: 'unseen' });
  file.addEventListener('change', () =>
    attempt(async () => {
      const chosen = [...file.files];
      file.value = '';
      for (const one of chosen) {
        try {
          await addRun(one.name, { scenario: await one.text(), hasEnded: true });
        } catch (error) {
          if (isOfPage(error)) throw error;
          complain(`${one.name}: ${error.message.replace(/^scenario: /, '')}`);
        }
      }
    }),
  );
  const forms = { Scenario: 'json', 'Rust test': 'rs', Mermaid: 'mmd', ITF: 'itf.json', Page: 'html' };
  const saver = html(
    'select',
    { id: 'save', 'aria-label': 'Save the run' },
    html('option', { value: '' }, 'Save as …'),
    Object.keys(forms).map((form) => html('option', { value: form, id: `save-${forms[form]}` }, form)),
  );
  saver.addEventListener('change', () => {
    const form = saver.value;
    saver.value = '';
    if (form) attempt(() => saveAs(form, forms[form]));
  });
  document.querySelector('.site').after(
    html(
      'nav',
      { class: 'walk', 'aria-label': 'Runs' },
      html('div', { id: 'runs' }),
      model,
      button({ id: 'open', onclick: () => file.click() }, 'Open …'),
      file,
      saver,
      tool('undo', '↶ Undo', 'u', () => goBack('past', 'future')),
      tool('redo', '↷ Redo', 'r', () => goBack('future', 'past')),
      tool('end', 'Run until idle', 'e', ended),
      tool('close', '✕ Close', '', closeRun),
    ),
    html('div', { id: 'said', role: 'alert' }),
  );
  const goal = html('input', {
    id: 'goal',
    list: 'conditions',
    placeholder: 'a violation, or conditions from the list',
    'aria-label': 'What to look for',
  });
  const form = html(
    'form',
    { class: 'goal' },
    html('label', { for: 'goal' }, 'Find a path to'),
    goal,
    html('datalist', { id: 'conditions' }),
    html('button', {}, 'Find'),
  );
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    attempt(() => lookAhead(goal.value.trim(), AHEAD * 10));
  });
  const filter = html('input', { id: 'filter', placeholder: 'filter', 'aria-label': 'Show only operations with' });
  filter.addEventListener('input', () => here && drawOffers());
  const all = html('input', { type: 'checkbox', id: 'all' });
  all.addEventListener('change', () => here && drawOffers());
  const compare = html('select', { id: 'compare' });
  compare.addEventListener('change', () => {
    drawComparison();
    keepRuns();
  });
  document.querySelector('.side').prepend(
    html(
      'section',
      { class: 'next', 'aria-labelledby': 'next-title' },
      html('div', { class: 'title' }, html('h2', { id: 'next-title' }, 'Possible steps'), filter),
      html('div', { id: 'offers', class: 'scroll' }),
      html('label', { class: 'soft' }, all, ' ', html('span', { id: 'left' })),
      form,
      html('div', { id: 'ahead', role: 'status' }),
      html('details', {}, html('summary', { id: 'checks-title' }, 'Invariants'), html('ul', { id: 'checks' })),
    ),
  );
  document.querySelector('.details').before(
    html('section', { class: 'next' }, html('label', { class: 'soft' }, 'Compare with ', compare), html('div', { id: 'other' })),
  );
}

async function saveAs(form, ending) {
  const base = run.name.replace(/\.\w+$/, '').replace(/[^\p{L}\p{N}_]+/gu, '-').replace(/^-+/, '');
  const name = `${base || 'run'}.${ending}`;
  if (form === 'Scenario') return save(name, run.scenario);
  const { scenario, besides } = run;
  const text = await ask(form.toLowerCase().replace(' ', '-'), { scenario, besides });
  return text !== null && save(name, text);
}

/** The keys of this page, in addition to those of all runs. */
const KEYS = {
  n: [() => byId('offers').querySelector('button')?.focus(), 'possible steps'],
  u: [() => byId('undo').click(), 'undo'],
  r: [() => byId('redo').click(), 'redo'],
  e: [() => byId('end').hidden || byId('end').click(), 'run until idle, or continue stepping'],
  '/': [() => byId('goal').focus(), 'find a path'],
};

function onWalkKey(event) {
  if (event.key === 'Escape') event.target.blur();
  if (!isShortcut(event) || !(event.key in KEYS)) return;
  KEYS[event.key][0]();
  event.preventDefault();
}

async function startWalk() {
  const { models, runs: opened } = parseData(await ask('start'));
  buildWalk(models);
  whenShown = onStep;
  document.addEventListener('keydown', onWalkKey);
  const before = kept();
  const texts = before?.runs ?? opened.map(({ file, scenario }) => ({ name: file, scenario, hasEnded: file !== '' }));
  for (const { name, ...text } of texts) runs.push(newRun(freeName(name.split('/').at(-1) || 'run'), text));
  const at = runs[before?.at] ?? runs[0];
  await showRun(at, before?.step);
  startPage();
  await quietly(() => drawOthers(before?.compared));
}

startWalk().catch((error) => {
  if (isOfPage(error)) reportError(error);
  else fill('evidence', error.message);
});
