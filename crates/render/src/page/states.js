// Prepares the data of a run: computes the state after every step from the changes. States share unchanged parts, so
// the same object means no change.

/** The texts and names that the program writes into pictures. `vocabulary.rs` fills them in. */
const VOCABULARY = {};

const NOBODY = { looks: [], cells: [], marks: [], log: 0 };

function developed(picture) {
  picture.logs = new Logs(picture.entries);
  picture.waits = new Waits();
  for (const violation of picture.violations) {
    violation.step = Math.min(violation.step, picture.steps.length - 1);
    violation.actors = violation.actors.filter((actor) => actor in picture.actors);
  }
  picture.kinds = picture.kinds.map((kind) => ({ labels: [], turns: [], follows: [], ...kind }));
  for (const message of picture.messages) {
    message.arrivals = message.arrivals.map(({ event, fate = 'delivered', why = '' }) => ({
      event,
      fate,
      why,
    }));
  }
  const events = new EventReader(picture);
  let state = {
    tick: null,
    committed: null,
    cut_links: [],
    facts: [],
    table: [],
    actors: picture.actors.map(() => NOBODY),
  };
  picture.steps = picture.steps.map((step, index) => {
    const clock = state.tick;
    state = stateAfter(state, step.change);
    picture.waits.apply(step.change.waiting, index);
    const { phase = 'operations', operation = null, answer = '', refused = false } = step;
    const told = (step.events ?? []).map((event) => events.read(event, clock));
    events.clock = null;
    const violations = picture.violations.filter((violation) => violation.step === index);
    const stall = index === picture.steps.length - 1 ? picture.stall : undefined;
    return { ...step, phase, operation, answer, refused, ...withStall(told, stall), violations, ...state };
  });
  picture.eventCount = events.count;
  picture.cycle = cycleOf(picture);
  picture.hasLogs =
    picture.entries.length > 0 ||
    picture.steps.some(({ actors }) => actors.some(({ marks }) => marks.some((at) => at !== null)));
  return picture;
}

const isStallEffect = ({ kind }) => [VOCABULARY.stallEffect, VOCABULARY.stallRepeated].includes(kind.name);

/** The events of a step, and the data of its stall. The looks of the actors go to the event that has changed them. */
function withStall(told, stall) {
  const step = { events: [], summary: stall?.summary, plot: stall?.plot };
  const looks = stall?.looks.values();
  for (const event of told) {
    if (event.kind.name === VOCABULARY.stallLooks) {
      const cause = step.events.findLast((earlier) => !isStallEffect(earlier));
      cause.looks = looks?.next().value;
    } else {
      if (event.kind.name === VOCABULARY.stallRepeated) step.events.at(-1).isRepeated = true;
      step.events.push(event);
    }
  }
  return step;
}

/** The first and last step of the cycle, empty if nothing more happens; null if the run is finite. */
function cycleOf({ steps, cycle_from: from }) {
  return from === null ? null : { from, to: steps.findLastIndex(({ number }) => number !== null) };
}

const isAgain = ({ cycle }, index) => cycle !== null && cycle.from <= index && index <= cycle.to;

function stateAfter(before, { waiting, facts, table, actors, ...values }) {
  const state = { ...before, ...values };
  if (facts) {
    const known = new Map(before.facts);
    for (const [name, value] of facts) {
      if (value === null) known.delete(name);
      else known.set(name, value);
    }
    state.facts = [...known];
  }
  if (table) state.table = before.table.toSpliced(table.at, table.gone, ...table.new);
  if (actors) {
    state.actors = [...before.actors];
    for (const { actor, ...rest } of actors) state.actors[actor] = { ...state.actors[actor], ...rest };
  }
  return state;
}

const has = (actor, look) => actor.looks.includes(look);

/** The indices of the actors that have a look, such as `leads`, after a step. */
const thoseWho = ({ actors }, look) => [...actors.keys()].filter((place) => has(actors[place], look));

/** The protocol's word for an epoch, such as `term`. */
const epochWord = ({ epochs }) => epochs?.word ?? 'epoch';

const longEpoch = (picture, epoch) => `${epochWord(picture)} ${picture.epochs?.names[epoch] ?? epoch}`;

/** An epoch in little room. Other words are written out, because `v1` is a value, not a view. */
const shortEpoch = (picture, epoch) => (picture.epochs ? longEpoch(picture, epoch) : `e${epoch}`);

/**
 * Restores the omitted fields of events. Models can report anything, and other scripts rely on two rules: an event's
 * actor has a lane, and an event that sends, delivers or loses a message has one.
 */
class EventReader {
  constructor({ kinds, messages, actors }) {
    Object.assign(this, { kinds, messages, actors, count: 0, clock: null });
  }

  read({ tick, kind, actor = null, values = [], message = null }, clockBefore) {
    this.clock = tick ?? this.clock ?? clockBefore;
    if (message !== null) this.messages[message].sent ??= this.count;
    const sequence = this.count;
    this.count += 1;
    const known = this.kinds[kind];
    // This remark follows the arrival that it is about.
    if (known.name === VOCABULARY.late && this.arrival) this.arrival.late = values[0];
    this.arrival = this.messages[message]?.arrivals.find(({ event }) => event === sequence);
    const lacksMessage = message === null && [SENT, DELIVERED, DROPPED].includes(known.name);
    return {
      sequence,
      tick: this.clock,
      kind: lacksMessage ? { ...known, name: '' } : known,
      actor: actor in this.actors ? actor : null,
      values,
      message,
    };
  }
}

/** The kinds of events of all models. */
const [STEP, SENT, DELIVERED, DROPPED] = ['step', 'message_sent', 'message_delivered', 'message_dropped'];

/** Whether a step is an operation of a model without a clock. Its events and its changes happen at once. */
const isAtomic = ({ tick, number }) => tick === null && number !== null;

/** The text of an event without its actor; empty if the step says the same. */
function wordsOf({ actors, messages }, { kind, values, message }) {
  // A drawing has no font for code.
  const open = kind.name === VOCABULARY.stallWaits ? values.map((it) => it.replaceAll('`', '')) : [...values];
  if (kind.words !== '') return kind.words.replaceAll('{}', () => open.shift() ?? '');
  if (message === null) return '';
  const { from, to, words } = messages[message];
  return kind.name === SENT
    ? `sends ${words} to ${shown(actors[to])}`
    : `receives ${words} from ${shown(actors[from])}`;
}

/** The writes that wait for an answer, each with its offset and the steps at which it starts and ends. */
class Waits {
  constructor() {
    this.list = [];
    this.byOffset = new Map();
  }

  apply(change, step) {
    const { gone = [], new: fresh = [] } = change ?? {};
    if (gone.length > 0) {
      const isGone = new Set(gone);
      this.list = this.list.filter((wait, place) => {
        if (isGone.has(place)) wait.to = step;
        return !isGone.has(place);
      });
    }
    for (const offset of fresh) {
      const wait = { from: step, to: Infinity };
      this.list.push(wait);
      if (!this.byOffset.has(offset)) this.byOffset.set(offset, []);
      this.byOffset.get(offset).push(wait);
    }
  }

  at(offset, step) {
    return (this.byOffset.get(offset) ?? []).some(({ from, to }) => from <= step && step < to);
  }
}

/** All logs of a run. Each is identified by its last entry; 0 is the empty log. */
class Logs {
  constructor(entries) {
    this.entries = entries;
  }

  end(log) {
    return log === 0 ? 0 : this.entries[log - 1].offset;
  }

  /** The prefix of a log up to an offset. */
  through(log, offset) {
    let shorter = log;
    while (this.end(shorter) > offset) shorter = this.entries[shorter - 1].after;
    return shorter;
  }

  at(log, offset) {
    const through = this.through(log, offset);
    return offset > 0 && this.end(through) === offset ? this.entries[through - 1] : undefined;
  }

  /** The entries after one offset up to another; empty slots where the log has none. */
  between(log, after, through) {
    const found = new Array(Math.max(0, through - after));
    let here = this.through(log, through);
    while (this.end(here) > after) {
      const entry = this.entries[here - 1];
      found[entry.offset - after - 1] = entry;
      here = entry.after;
    }
    return found;
  }

  /** The length of the common prefix of two logs. */
  common(one, other) {
    const shorter = Math.min(this.end(one), this.end(other));
    let [left, right] = [this.through(one, shorter), this.through(other, shorter)];
    while (left !== right) [left, right] = [this.entries[left - 1].after, this.entries[right - 1].after];
    return this.end(left);
  }
}
