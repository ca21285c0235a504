// The index of several runs, grouped by violated invariant and kind.

const { title, scenarios } = readData();

const CLEAN = 'Nothing violated';

/** Groups items by key, in the order of the first items. */
function grouped(items, keyOf) {
  const groups = new Map();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(item);
  }
  return groups;
}

const shortestFirst = (one, other) =>
  one.operations - other.operations || one.actors - other.actors || one.name.localeCompare(other.name);

function invariantsOf(all) {
  const groups = [...grouped([...all].sort(shortestFirst), ({ invariant }) => invariant ?? CLEAN)];
  const place = ([name]) => (name === CLEAN ? 1 : 0);
  return groups.sort((one, other) => place(one) - place(other) || one[0].localeCompare(other[0]));
}

/** The model's name and title, without repeating the name. */
const nameOf = ({ model, title: rules }) => (rules.startsWith(model) ? rules : `${model} ${rules}`);

/** The address of a file, whose name may contain `#`, `?` or `%`. */
const address = (path) => path.split('/').map(encodeURIComponent).join('/');

/** An entry for one scenario, with the text that the filter searches. */
function entryOf(scenario) {
  const { name, file, page, actors, operations, verdict, expectation_met: isMet, evidence, words } = scenario;
  const label = name || file.split('/').at(-1);
  const isUnexpected = isMet === false;
  return html(
    'li',
    { class: 'entry-of-index' },
    html(
      'p',
      { class: 'link-line' },
      page === null ? html('b', {}, named(label)) : html('a', { href: address(page) }, named(label)),
      span(
        'size',
        [plural(operations, 'operation'), actors > 0 && plural(actors, 'actor'), nameOf(scenario)]
          .filter(Boolean)
          .join(' · '),
      ),
      isUnexpected ? span('badge', 'not what the file expects') : '',
      verdict === 'undecided' ? span('badge', '? undecided') : '',
    ),
    evidence === null ? '' : html('p', { class: 'evidence' }, asEvidence(scenario, evidence)),
    html(
      'p',
      { class: 'words' },
      words.slice(0, 12).join(' · '),
      words.length > 12 ? ` · … ${words.length - 12} more` : '',
    ),
  );
}

const searched = (scenario) => {
  const { name, file, verdict, invariant, kind, evidence, words } = scenario;
  const parts = [name, file, nameOf(scenario), verdict, invariant, kind, evidence, ...words];
  return parts.join('\n').toLowerCase();
};

const entries = [];

function sectionOf(invariant, items, number) {
  const kinds = [...grouped(items, kindOf)];
  const lists = kinds.map(([kind, members]) => {
    const list = html(
      'ul',
      {},
      members.map((scenario) => {
        const item = entryOf(scenario);
        entries.push({ item, text: searched(scenario) });
        return item;
      }),
    );
    return html(
      'section',
      { class: 'kind-group' },
      kind === '' ? '' : html('h3', {}, kind, ' ', span('count')),
      list,
    );
  });
  const statement = items.find((item) => item.statement !== null)?.statement;
  return html(
    'section',
    { class: 'invariant-group', id: `group-${number}`, 'aria-labelledby': `heading-${number}` },
    html('h2', { id: `heading-${number}` }, invariant, ' ', span('count')),
    statement ? html('p', { class: 'statement' }, statement) : '',
    lists,
  );
}

/** Hides entries that do not match, and shows the number of those that do. */
function filter(query) {
  const wanted = query
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== '');
  let found = 0;
  for (const { item, text } of entries) {
    item.hidden = !wanted.every((word) => text.includes(word));
    if (!item.hidden) found += 1;
  }
  for (const group of document.querySelectorAll('.kind-group, .invariant-group')) {
    const count = group.querySelectorAll('.entry-of-index:not([hidden])').length;
    group.hidden = count === 0;
    const place = group.querySelector('.count');
    if (place) place.textContent = String(count);
  }
  for (const link of document.querySelectorAll('#invariants a')) {
    link.parentElement.hidden = document.querySelector(link.getAttribute('href')).hidden;
  }
  byId('found').textContent = wanted.length === 0 ? '' : `${found} of ${plural(entries.length, 'scenario')}`;
}

function start() {
  startTheme(byId('theme'));
  byId('title').textContent = title;
  const violated = scenarios.filter(({ verdict }) => verdict === 'violated').length;
  const groups = invariantsOf(scenarios);
  const invariants = groups.filter(([name]) => name !== CLEAN).length;
  byId('summary').textContent =
    scenarios.length === 0
      ? 'There are no scenarios here.'
      : `${plural(scenarios.length, 'scenario')}: ${violated} with a violation, of ${plural(invariants, 'invariant')}. The shortest come first.`;
  byId('groups').append(...groups.map(([invariant, items], number) => sectionOf(invariant, items, number)));
  byId('invariants').append(
    ...groups.map(([invariant, items], number) =>
      html('li', {}, html('a', { href: `#group-${number}` }, invariant), ` ${items.length}`),
    ),
  );
  const field = byId('filter');
  field.addEventListener('input', () => filter(field.value));
  filter(field.value);
}

start();
