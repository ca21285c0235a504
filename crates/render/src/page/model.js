// Interprets a picture: the differences between steps.

/** Whether a snapshot has replaced the entry. */
const isCompacted = (entry) => entry.text === VOCABULARY.compacted;

const sameEntry = (one, other) =>
  one !== undefined &&
  other !== undefined &&
  (isCompacted(other) || (one.epoch === other.epoch && one.text === other.text));

/** The change of an entry: `new`, `gone`, `replaced`, or empty. */
function entryChange(before, after) {
  if (sameEntry(before, after) || (!before && !after)) return '';
  if (!before) return 'new';
  return after ? 'replaced' : 'gone';
}

const inEpoch = (picture, { text, epoch }) =>
  isCompacted({ text }) ? 'a snapshot' : `${text === VOCABULARY.noValue ? 'an entry' : text} of ${longEpoch(picture, epoch)}`;

/** Whether an actor is cut off from others that are up, while it is up itself. */
const isCutOff = (step, actor) =>
  has(actor, 'cut_off') &&
  !has(actor, 'down') &&
  step.actors.some((other) => other !== actor && !has(other, 'down'));

/**
 * The changes of a step, as text. Each has the actors that its text begins with (`who`), all actors and offsets that it
 * affects, and its weight among the labels of a lane. `labels` are shorter texts, the longest first, and `lines` are its parts.
 */
function changesIn(picture, index) {
  const [before, after] = [picture.steps[index - 1], picture.steps[index]];
  return (after.changes ??= before ? findChanges(picture, before, after, index) : []);
}

function findChanges(picture, before, after, index) {
  const changes = [];
  const say = (weight, who, words, { from = 0, ...more } = {}) => {
    const text = `${inNames(picture, who)}${words}`;
    const labels = [words.replace(/^:? /, '')];
    changes.push({ weight, who, text, labels, actors: who, from, to: from, ...more });
  };
  const named = factChanges(picture, before, after, say);
  picture.actors.forEach((_, actor) => actorChanges(picture, before, after, actor, named, say));
  logChanges(picture, before, after, say);
  memberChanges(picture, before, after, say);
  commitChange(picture, before, after, say);
  for (const { text } of pairChanges(before.table, after.table)) say(1, [], text);
  for (const offset of after.change.waiting?.new ?? []) {
    if (!picture.waits.at(offset, index - 1))
      say(0, [], `the write at offset ${offset} waits`, { from: offset, isWait: true });
  }
  return changes;
}

function inNames({ actors }, places) {
  const all = places.map((place) => shown(actors[place]));
  return all.length < 3 ? all.join(' and ') : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;
}

/**
 * The differences between two lists of names and values, in which a name can have several values. Each has the new
 * `pair`, the `old` value, and both as text.
 */
function pairChanges(before, after) {
  if (before === after) return [];
  const count = (all, name) => all.filter((pair) => pair[0] === name).length;
  const gone = without(before, after);
  const fresh = without(after, before).map((pair) => {
    const [name] = pair;
    const isAlone = count(before, name) === 1 && count(after, name) === 1;
    const replaced = isAlone ? gone.find((other) => other[0] === name) : undefined;
    const old = replaced && filled(replaced[1], pair[1]);
    return { name, old, pair, replaced, isMore: count(before, name) > 0 };
  });
  return gone
    .filter((pair) => !fresh.some(({ replaced }) => replaced === pair))
    .map(([name, old]) => ({ name, old: filled(old) }))
    .concat(fresh)
    .map((change) => ({ ...change, text: pairInWords(change) }))
    .filter(({ text }) => text !== '');
}

/** Omits an empty list, unless the other value is a list too. */
const filled = (value, other = '') =>
  /^(\{\}|\[\])$/.test(value) && !/^[{[]/.test(other) ? undefined : value;

function pairInWords({ name, old, pair, isMore }) {
  const now = pair && filled(pair[1], old);
  // A sentence needs no name.
  if (name === '' && / /.test(now)) return newFields(old ?? '', now);
  if (now === undefined) return old === undefined ? '' : `${name} − ${old}`.trim();
  return `${name} ${old === undefined ? (isMore ? '+ ' : '') : `${old} → `}${now}`.trim();
}

/** Of a text such as `term: 2, log: [a, b]`, the fields that the old one lacks. Any other text stays whole. */
function newFields(old, now) {
  const [known, all] = [old, now].map(fieldsOf);
  const fresh = all.filter((field) => !known.includes(field));
  return fresh.length > 0 && all.every((field) => /^\w+: /.test(field)) ? fresh.join(', ') : now;
}

/** Splits a text at the commas outside of brackets. */
function fieldsOf(text) {
  const fields = [];
  for (const part of text.split(', ')) {
    if (fields.at(-1)?.depth > 0) fields.at(-1).text += `, ${part}`;
    else fields.push({ text: part, depth: 0 });
    fields.at(-1).depth += part.split(/[([{]/).length - part.split(/[)\]}]/).length;
  }
  return fields.map((field) => field.text);
}

/** The pairs that `others` lacks, or has less often. Most pairs are the same objects in both lists. */
function without(all, others) {
  const keyOf = (pair) => pair.join('\n');
  const [own, foreign] = [new Set(all), new Set(others)];
  const left = new Map();
  for (const pair of others) if (!own.has(pair)) left.set(keyOf(pair), (left.get(keyOf(pair)) ?? 0) + 1);
  return all.filter((pair) => {
    if (foreign.has(pair)) return false;
    const count = left.get(keyOf(pair)) ?? 0;
    left.set(keyOf(pair), count - 1);
    return count <= 0;
  });
}

/** The pairs as labels: with names, and without. */
const labelsFor = (pairs) =>
  [0, 1].map((first) => pairs.map((pair) => pair.slice(first).join(' ').trim()).join(', '));

/** Reports changed facts about the whole system. Returns their values, so that they are not repeated for an actor. */
function factChanges({ actors, legend }, before, after, say) {
  // Changes of the group are reported for the actors that join and leave.
  const isOfGroup = ({ name }) => name !== '' && name === legend.group;
  const lines = pairChanges(before.facts, after.facts)
    .filter((change) => !isOfGroup(change))
    .map((change) => ({ ...change, labels: [change.pair?.join(' ') ?? change.text] }));
  const values = lines.flatMap(({ old, pair }) => [old, pair?.[1]]);
  const named = [...actors.keys()].filter((actor) => values.includes(actors[actor]));
  const text = lines.map((line) => line.text).join(', ');
  if (text !== '') say(named.length > 0 ? 4 : 2, [], text, { actors: named, lines });
  return values;
}

function actorChanges(picture, before, after, actor, told, say) {
  const { actors, legend } = picture;
  const [old, now] = [before.actors[actor], after.actors[actor]];
  const about = (weight, words, more) => say(weight, [actor], words, more);
  const turn = (weight, was, is, words, otherwise) => {
    if (is !== was) about(weight, is ? words : otherwise, { isFault: true });
    return is !== was;
  };
  const turnOf = (weight, look, ...words) => turn(weight, has(old, look), has(now, look), ...words);
  if (!turnOf(2, 'down', ' is down', ' is up again'))
    turn(1, isCutOff(before, old), isCutOff(after, now), ' is cut off', ' is no longer cut off');
  if (old === now) return;
  turnOf(1, 'slow', ' is slow', ' is no longer slow');
  const cells = pairChanges(old.cells, now.cells);
  // If facts about an actor are sentences, they also say whether it leads.
  const isSaid = told.includes(actors[actor]) || (cells.length > 0 && now.cells[0]?.[0] === '');
  if (!isSaid && has(old, 'leads') !== has(now, 'leads')) {
    const epoch = now.cells.find(([name]) => name === epochWord(picture));
    if (has(old, 'leads')) about(2, ' no longer leads');
    else about(4, epoch ? ` leads in ${epoch.join(' ')}` : ' leads');
  }
  legend.marks.forEach((mark, place) => {
    const [from, to] = [old, now].map(({ marks }) => marks[place] ?? null);
    const isAhead = before.actors.every(({ marks }) => (marks[place] ?? 0) < to);
    if (from !== to) markChange(mark, from, to, after.committed, isAhead, about);
  });
  const text = cells.map((cell) => cell.text).join(', ');
  const pairs = cells.map(({ name, pair = [], text: said }) => (name === '' && / /.test(pair[1]) ? ['', said] : pair));
  if (text !== '') about(1, `: ${text}`, { labels: labelsFor(pairs) });
}

/**
 * Reports a moved mark in a log. An advance is no news if the picture reports the committed offset, and little news
 * unless it goes beyond the marks of all actors.
 */
function markChange({ name, is_usually_the_end: isEnd }, old, now, committed, isAhead, about) {
  const words = `: ${name} ${old ?? '–'} → ${now ?? '–'}`;
  if (isEnd || old === null || now === null) about(1, words, { from: now ?? 0 });
  else if (now < old) about(5, `: ${name} goes back from ${old} to ${now}`, { from: now + 1, to: old });
  else if (committed === null) about(isAhead ? 3 : 1, words, { from: old + 1, to: now });
}

/** Reports changes of logs. The same change of several actors is reported once. */
function logChanges(picture, before, after, say) {
  const alike = new Map();
  after.actors.forEach(({ log }, place) => {
    for (const run of runsOf(picture, before.actors[place].log, log)) {
      if (!alike.has(run.told)) alike.set(run.told, { ...run, who: [] });
      alike.get(run.told).who.push(place);
    }
  });
  for (const [told, { change, from, to, what, who }] of alike) {
    const isAppend = change === 'new';
    const verb = VERBS[change][who.length > 1 ? 1 : 0];
    const label = `${change === 'replaced' ? 'replaces' : verb} ${what}`;
    say(isAppend ? 1 : 4, who, ` ${verb} ${told}`, { from, to, isAppend, labels: [label] });
  }
}

const VERBS = { new: ['gets', 'get'], gone: ['loses', 'lose'], replaced: ['has', 'have'] };

/** Ranges of offsets with the same change. */
function runsOf(picture, before, after) {
  const { logs } = picture;
  const runs = [];
  const common = logs.common(before, after);
  const length = Math.max(logs.end(before), logs.end(after)) - common;
  const [old, now] = [before, after].map((log) => logs.between(log, common, common + length));
  for (let first = 0; first < length; first += 1) {
    const change = entryChange(old[first], now[first]);
    if (change === '') continue;
    let last = first;
    while (last + 1 < length && entryChange(old[last + 1], now[last + 1]) === change) last += 1;
    const [from, to] = [common + first + 1, common + last + 1];
    const [low, high] = [from, to].map((offset) => shownOffset(picture, offset));
    const what = from === to ? `offset ${low}` : `offsets ${low} to ${high}`;
    const more = from === to ? '' : ', …';
    const entry = (log) => `${inEpoch(picture, log[first])}${more}`;
    const told =
      change === 'replaced'
        ? `${what} replaced: ${entry(old)} by ${entry(now)}`
        : `${what}: ${entry(change === 'new' ? now : old)}`;
    runs.push({ change, from, to, what, told });
    first = last;
  }
  return runs;
}

function memberChanges(picture, before, after, say) {
  const [old, now] = [before, after].map((step) => thoseWho(step, 'member'));
  // The ISR of nodes is that of their leader. Without a leader it is unknown, not empty.
  if (picture.captions && (old.length === 0 || now.length === 0)) return;
  const members = now.map((actor) => shown(picture.actors[actor])).join(', ');
  for (const [who, other, verb] of [
    [now, old, 'join'],
    [old, now, 'leave'],
  ]) {
    const moved = who.filter((actor) => !other.includes(actor));
    const words = `${verb}${moved.length > 1 ? '' : 's'} the ${picture.legend.group}`;
    if (moved.length > 0) say(3, moved, ` ${words}: {${members}}`, { labels: [words] });
  }
}

/** An offset as the model counts it. */
const shownOffset = ({ captions }, offset) => offset - Number(captions?.counts_from_zero ?? false);

function commitChange({ legend: { committed: name } }, { committed: old }, { committed: now }, say) {
  if (old === null || now === null || old === now) return;
  const [from, to] = [Math.min(old, now) + 1, Math.max(old, now)];
  const what = from === to ? `offset ${from} is` : `offsets ${from} to ${to} are`;
  const more = { from, to, labels: [`${name} ${now}`] };
  if (now > old) say(4, [], `${name} ${now}: ${what} committed`, more);
  else say(5, [], `${name} goes back from ${old} to ${now}`, more);
}

/** The arrival of a message in this event; undefined if the event is no arrival. */
const arrivalIn = (picture, event) =>
  event.message === null
    ? undefined
    : picture.messages[event.message].arrivals.find((arrival) => arrival.event === event.sequence);

/** The offset in a message's text, or 0. */
const offsetIn = (words) => Number(/\boffset (\d+)/.exec(words)?.[1] ?? 0);

/** The ISR that a text names, as in `ISR [1, 2]`; undefined if there is none. */
const isrIn = (words) => /\bISR (?:\[[\d, ]*\]|\d+(?:,\d+)*)/.exec(words)?.[0];

/** A short text for a message: the offset of its entry, if it has one. */
function inShort(words) {
  if (offsetIn(words) > 0) return `offset ${offsetIn(words)}`;
  const start = words.replace(/^an? |[,;] .*$/gs, '');
  const open = [];
  for (const [bracket] of start.matchAll(/[()[\]{}]/g)) {
    if (bracket in CLOSING) open.unshift(CLOSING[bracket]);
    else open.shift();
  }
  return open.length > 0 ? `${start}, …${open.join('')}` : start;
}

const CLOSING = { '(': ')', '[': ']', '{': ' }' };

/** A text without its brackets and what follows them: `Vote` for `Vote { term: 2 }`. */
const withoutFields = (words) => words.replace(/\s*[([{].*$/s, '') || words;

/** Whether only time passed in the step. */
const isQuiet = (picture, index) =>
  index > 0 && picture.steps[index].events.length === 0 && changesIn(picture, index).length === 0;

/** The position of a step, as shown everywhere on the page. */
function stepName(picture, index) {
  const { number, phase } = picture.steps[index];
  return `Step ${index} of ${picture.steps.length - 1}${number === null ? `, ${phase}` : ''}`;
}

/** Whether the evidence is only the printed state. */
const isPrinted = ({ evidence }) => evidence.startsWith(VOCABULARY.onlyState);

/** What shows a violation. If the whole state is shown as a table, it is not repeated. */
const evidenceOf = ({ actors }, violation) =>
  isPrinted(violation) && actors.length === 0 ? 'no longer holds' : violation.evidence;
