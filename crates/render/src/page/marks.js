// Short labels for moments. The tooltip and the list have the full text.

/** The offset and epoch of the entry that a moment appends, from its event or from the logs. */
function entryOf(picture, index, { actor, events, changes }) {
  const event = events.find(({ kind }) => kind.appends);
  if (event) return { offset: event.values[0], epoch: event.values[1] };
  const appended = changes?.filter(({ isAppend }) => isAppend) ?? [];
  if (appended.length !== 1 || appended[0].from !== appended[0].to) return undefined;
  const offset = appended[0].from;
  return { offset, epoch: picture.logs.at(picture.steps[index].actors[actor].log, offset).epoch };
}

/** The labels of a moment beside its entry, the longest first. */
function labelsOf(picture, moment, entry) {
  const told = moment.changes ? changeLabels(moment, entry) : eventLabels(picture, moment);
  const all = told.filter(([label]) => label !== '');
  const most = Math.max(0, ...all.map((labels) => labels.length));
  return Array.from({ length: most }, (_, place) =>
    all.map((labels) => labels[place] ?? labels.at(-1)).join(' · '),
  );
}

/** The changes of an actor in a single step, besides its entry: all of them, or else the most important one. */
function changeLabels({ changes }, entry) {
  const all = changes
    .filter(({ isAppend }) => !(entry && isAppend))
    .sort((one, other) => other.weight - one.weight)
    .map(({ labels, text }) => labels ?? [text]);
  return all.length > 0 ? [[all.map(([label]) => label).join(' · '), ...all[0]]] : [];
}

function eventLabels(picture, { events }) {
  // An event needs no label if its consequence has one.
  const isSaid = ({ kind: { name } }) =>
    events.some(({ kind }) => kind.name !== name && kind.follows.includes(name));
  return events
    .filter((event) => !event.kind.appends && !isSaid(event) && !isSend(event) && !isStep(event))
    .map(({ kind, values, message }) => {
      if (kind.name === DELIVERED) {
        const whole = picture.messages[message].words;
        const isr = isrIn(whole);
        if (isr) return [whole.slice(0, whole.indexOf(isr)) + isr, `${whole.split(' ')[0]} ${isr}`, isr];
        const words = inShort(whole);
        // The first number usually identifies the message. A part of a list, such as an ISR, would mislead.
        return [`gets ${words}`, words, withoutFields(words).replace(/^(\D*\d+(?:,\d+)*).*$/s, '$1')];
      }
      if (kind.labels.length === 0) return [wordsOf(picture, { kind, values, message })];
      return kind.labels.map((label) => label.replace(/\{(\d+)\}/g, (_, place) => values[place] ?? ''));
    });
}

/** The width of a text. A canvas measures it without layout. */
const measure = (() => {
  const context = document.createElement('canvas').getContext('2d');
  const widths = new Map();
  let set = '';
  return (text, font) => {
    const key = `${font}|${text}`;
    if (!widths.has(key)) {
      if (set !== font) context.font = font;
      set = font;
      widths.set(key, context.measureText(text).width);
    }
    return widths.get(key);
  };
})();

function fit(text, width, font) {
  if (text.length > 200) return fit(`${text.slice(0, 199)}…`, width, font);
  if (measure(text, font) <= width) return text;
  let [low, high] = [0, text.length];
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (measure(`${text.slice(0, middle)}…`, font) <= width) low = middle;
    else high = middle - 1;
  }
  return `${text.slice(0, low)}…`;
}

/** The lines of a remark, or of a message in a stall, which are shown whole; none for other moments. */
function linesOf(picture, index, moment, { width, x }) {
  const { actor, events } = moment;
  const delivery = picture.steps[index].plot && events.find(isDelivery);
  if (!delivery && !events.some(isRemark)) return [];
  const font = fontOf(moment);
  const roomBeside = (lane) => width - x(lane) - 19;
  let text = delivery ? picture.messages[delivery.message].words : events.map((event) => wordsOf(picture, event)).join(' ');
  // A text that begins beside another lane says whose it is.
  const name = picture.actors[actor];
  if (!delivery && actor > 0 && measure(text, font) > roomBeside(actor) && !text.endsWith(name)) text = `${name}: ${text}`;
  const room = roomBeside(0);
  const lines = [];
  for (const word of text.split(' ')) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && measure(longer, font) <= room) lines[lines.length - 1] = longer;
    else lines.push(fit(word, room, font));
  }
  return lines;
}

const isStrong = ({ actor, events }) => actor === null && events.length > 0 && !events.some(isOf(VOCABULARY.stallFields));

const fontOf = (moment) => (isStrong(moment) ? `650 ${FONT}` : FONT);

const epochClass = (epoch) => `epoch-${((epoch % 6) + 6) % 6}`;
