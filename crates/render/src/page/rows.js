// The rows of the diagram: the visible steps and events, and their heights.

const ROW = { first: 14, event: 19, below: 7, sends: 12, last: 10, fold: 30, mark: 20, least: 40, line: 15 };
const LONGEST_STEP = 26;
const ENDS_OF_LONG_STEP = 9;
const LEAST_QUIET = 3;

/** Maximum number of lines for the changes of the whole system in a single step. */
const MOST_LINES = 5;

/**
 * Groups events that form a visual unit, such as a broadcast, or a delivery and its effect. They share a height. A
 * moment belongs to one actor, or to none.
 */
function momentsOf({ messages }, events) {
  const moments = [];
  for (const event of events) {
    const moment = moments.at(-1);
    if (moment && belongs(messages, moment.events, event)) moment.events.push(event);
    else moments.push({ actor: event.actor, events: [event] });
  }
  return moments;
}

const isOf = (name) => (event) => event.kind.name === name;
const [isStep, isSend, isDelivery, isLoss] = [STEP, SENT, DELIVERED, DROPPED].map(isOf);

/** Whether an event says only that its actor takes the step. */
const isBare = (event) => isStep(event) && event.message === null;

function belongs(messages, moment, event) {
  const last = moment.at(-1);
  const atSameActor = last.actor === event.actor;
  if (isBare(event)) return atSameActor;
  if (isSend(event)) {
    const { to } = messages[event.message];
    return (
      atSameActor &&
      moment.every((other) => isSend(other) || isLoss(other)) &&
      moment.every((other) => messages[other.message].to !== to)
    );
  }
  if (isLoss(event)) {
    const isOfMoment = moment.some((other) => isSend(other) && other.message === event.message);
    return isOfMoment || (isLoss(last) && !moment.some(isSend));
  }
  return atSameActor && event.kind.follows.includes(last.kind.name);
}

/**
 * The moments of a step without reported events. All changes of an actor are shown at its lane at once, and changes of
 * the whole system beside the lanes.
 */
function momentsAtOnce(picture, index) {
  const step = picture.steps[index];
  const changes = changesIn(picture, index).filter(({ isWait }) => !isWait);
  const lanes = step.actors
    .map((state, actor) => ({
      actor,
      events: step.events.filter((event) => event.actor === actor),
      changes: index === 0 ? beginningOf(state) : changes.filter(({ who }) => who.includes(actor)),
    }))
    .filter((moment) => moment.events.length + moment.changes.length > 0);
  const below = lanes.some((moment) => comesFromRight(picture, moment)) ? ROW.below : 0;
  const lines = changes.filter(({ who }) => who.length === 0).flatMap((change) => change.lines ?? [change]);
  const left = lines.length - MOST_LINES;
  if (left > 0) lines.splice(MOST_LINES - 1, Infinity, { text: `… ${left + 1} more` });
  const moments = [...lanes, ...lines.map((change) => ({ actor: null, events: [], changes: [change] }))];
  moments.forEach((moment, place) => {
    moment.until = moments[place + 1]?.actor ?? picture.actors.length;
    moment.height = place < lanes.length - (lines.length > 0 ? 0 : 1) ? 0 : ROW.event + below;
  });
  return moments;
}

/** The moments of an atomic step with events. The changes of an actor follow their cause, and precede its messages. */
function momentsWithChanges(picture, index) {
  const { events } = picture.steps[index];
  const moments = momentsOf(picture, events.filter((event) => !isBare(event)));
  // Faults have events of their own.
  const all = changesIn(picture, index).filter(({ isWait, isFault }) => !isWait && !isFault);
  picture.actors.forEach((_, actor) => {
    const changes = all.filter(({ who }) => who.includes(actor));
    if (changes.length === 0) return;
    const first = moments.findIndex((moment) => moment.actor === actor);
    const [cause] = moments[first]?.events ?? [];
    const isCause = cause && (isDelivery(cause) || cause.kind.turns.length > 0);
    moments.splice(cause ? first + Number(isCause) : moments.length, 0, { actor, events: [], changes });
  });
  return moments;
}

/** The initial facts of an actor, which are shown if nothing else is. */
const beginningOf = ({ cells }) => (cells.length === 0 ? [] : [{ labels: labelsFor(cells) }]);

/** Ranges of steps that are folded by default. */
function foldsOf(picture) {
  const folds = [];
  const violated = picture.violations[0]?.step;
  const last = picture.steps.length - 1;
  const end = violated ?? last;
  for (let from = 0; from <= end; from += 1) {
    let to = from;
    while (to < end && to !== violated && isQuiet(picture, to) && !isAgain(picture, to)) to += 1;
    if (to - from >= LEAST_QUIET) folds.push({ from, to: to - 1, words: plural(to - from, 'quiet step') });
    from = Math.max(from, to - 1);
  }
  folds.push(...repeatsOf(picture, end, folds));
  if (violated !== undefined && violated < last) {
    folds.push({
      from: violated + 1,
      to: last,
      words: `${plural(last - violated, 'step')} after the violation`,
    });
  }
  return folds;
}

/** Ranges of equal steps without an effect, up to `end` and outside of `folds`. They share the row of the next step. */
function repeatsOf(picture, end, folds) {
  const isFolded = new Uint8Array(end + 1);
  for (const { from, to } of folds) isFolded.fill(1, from, to + 1);
  const repeats = [];
  for (let index = 1; index < end; index += 1) {
    const [step, next] = [picture.steps[index], picture.steps[index + 1]];
    if (step.words !== next.words || isFolded[index] || isFolded[index + 1] || isAgain(picture, index + 1)) continue;
    const hasEffect = !step.events.every(isBare) || changesIn(picture, index).length > 0 || step.violations.length > 0;
    if (hasEffect || !['', 'done'].includes(step.answer)) continue;
    if (repeats.at(-1)?.to === index - 1) repeats.at(-1).to = index;
    else repeats.push({ from: index, to: index, isRepeat: true });
  }
  return repeats;
}

/** The text of a row for the steps from `first` to `index`. */
const wordsOfRow = ({ steps }, { first, index }) =>
  steps[index].words + (first < index ? `, ${index - first + 1} times` : '');

/**
 * The rows, with their positions and heights. `open` has the keys of open folds, and `heightOf` returns the height of a
 * row's text.
 */
function rowsOf(picture, folds, open, geometry, heightOf) {
  const rows = [];
  let top = 0;
  const foldAt = new Map(folds.map((fold) => [fold.from, fold]));
  const add = (row, height) => {
    rows.push({ ...row, top, height });
    top += height;
  };
  for (let index = 0; index < picture.steps.length; index += 1) {
    const fold = foldAt.get(index);
    const first = index;
    if (fold?.isRepeat) {
      if (!open.has(`steps ${fold.from}`)) index = fold.to + 1;
    } else if (fold) {
      const key = `steps ${fold.from}`;
      const isOpen = open.has(key);
      add({ kind: 'fold', key, isOpen, ...fold }, ROW.fold);
      if (!isOpen) {
        index = fold.to;
        continue;
      }
    }
    const row = { ...stepRow(picture, index, open, geometry), first };
    add(row, Math.max(row.needed, picture.actors.length > 0 ? ROW.least : 0, heightOf(row)));
  }
  return { rows, height: top };
}

/** Whether a message comes from the right. It then needs the place beside the lane, where labels are. */
function comesFromRight({ messages }, { events: [first] }) {
  if (!first || first.message === null || !(isDelivery(first) || isStep(first))) return false;
  const { from, to } = messages[first.message];
  return from > to;
}

/** The whole text of a message stands below its arrow. */
const dropOf = ({ events }) => (events.some(isDelivery) ? ROW.line : 0);

/** The moments of a step. They are cached, because they do not depend on folds. */
function momentsAt(picture, index) {
  const step = picture.steps[index];
  if (step.events.every(isStep)) return (step.moments ??= momentsAtOnce(picture, index));
  return (step.moments ??= isAtomic(step) ? momentsWithChanges(picture, index) : momentsOf(picture, step.events));
}

function stepRow(picture, index, open, geometry) {
  const heightOf = (moment) => {
    if (moment.height !== undefined) return moment.height;
    if (!moment.changes && moment.events.every(isSend)) return ROW.sends;
    if (moment.lines.length > 0) return ROW.event + dropOf(moment) + (moment.lines.length - 1) * ROW.line;
    return ROW.event + (comesFromRight(picture, moment) ? ROW.below : 0);
  };
  const moments = momentsAt(picture, index).map((moment) => ({ ...moment, lines: linesOf(picture, index, moment, geometry) }));
  const key = `events ${index}`;
  const isLong = moments.length > LONGEST_STEP && !picture.steps[index].events.some(isOf(VOCABULARY.stallHeading));
  const isCut = isLong && !open.has(key);
  let y = ROW.first;
  const placed = moments.map((moment, place) => {
    const isHidden = isCut && place >= ENDS_OF_LONG_STEP && place < moments.length - ENDS_OF_LONG_STEP;
    const at = y;
    if (!isHidden) y += heightOf(moment);
    else if (place === moments.length - ENDS_OF_LONG_STEP - 1) y += ROW.fold;
    return { ...moment, at, isHidden };
  });
  const hidden = placed.filter(({ isHidden }) => isHidden).length;
  const { violations } = picture.steps[index];
  const marks = y - (moments.length > 0 ? ROW.event - ROW.last : ROW.first - 4);
  const needed = marks + (violations.length > 0 ? violations.length * ROW.mark + 30 : 0);
  return { kind: 'step', index, key, isLong, hidden, moments: placed, violations, marks, needed };
}

/** The height of each event. Events in a closed fold have the height of the fold. */
function heightsOf(picture, rows) {
  const heights = new Float64Array(picture.eventCount);
  const hidden = new Uint8Array(picture.eventCount);
  const put = ({ sequence }, y, isHidden) => {
    heights[sequence] = y;
    hidden[sequence] = Number(isHidden);
  };
  for (const row of rows) {
    if (row.kind === 'step') {
      for (const { events, at, isHidden } of row.moments) {
        for (const event of events) put(event, row.top + at, isHidden);
      }
    } else if (!row.isOpen) {
      for (let index = row.from; index <= row.to; index += 1) {
        for (const event of picture.steps[index].events) put(event, row.top + row.height / 2, true);
      }
    }
  }
  return (sequence) => ({ y: heights[sequence], isHidden: hidden[sequence] === 1 });
}
