// The spans of the diagram in which each actor leads, is in the group, is down or is cut off.

/** Later looks are drawn over earlier ones. */
const LOOKS = ['member', 'cut_off', 'slow', 'down', 'leads'];

/** The spans `{actor, look, value, from, to, peer?}`. Each has one value between two heights. */
function spansOf(picture, rows, height) {
  const spans = [];
  const open = new Map();
  const turn = (key, actor, look, value, y, peer) => {
    const span = open.get(key);
    if (span?.value === value) return;
    if (span) spans.push({ ...span, to: y });
    open.set(key, { actor, look, value, from: y, peer });
  };
  const set = (actor, look, value, y) => turn(`${look} ${actor}`, actor, look, value, y);

  const happen = ({ kind, actor, looks = [] }, { actors }, y) => {
    looks.forEach((own, place) => LOOKS.forEach((look) => set(place, look, own.includes(look), y)));
    if (actor === null) return;
    for (const [look, value] of kind.turns) set(actor, look, value, y);
    if (has(actors[actor], 'down') && !has(actors[actor], 'leads') && kind.turns.some(([look, is]) => look === 'down' && is))
      set(actor, 'leads', false, y);
    if (!isElection({ kind })) return;
    // An actor that no longer leads after the step is replaced at this moment.
    actors.forEach((other, place) => has(other, 'leads') || set(place, 'leads', false, y));
  };
  const settle = (step, heightOf) => {
    step.actors.forEach((actor, place) => {
      for (const look of LOOKS) {
        const value = look === 'cut_off' ? isCutOff(step, actor) : has(actor, look);
        set(place, look, value, heightOf(place));
      }
    });
    const cut = new Set(lonelyCuts(step).map(String));
    for (const [key, { actor, look, peer }] of open) {
      if (look === 'cut' && !cut.has(key)) turn(key, actor, 'cut', false, heightOf(actor), peer);
    }
    for (const key of cut) {
      const [from, peer] = key.split(',').map(Number);
      turn(key, from, 'cut', true, heightOf(from), peer);
    }
  };

  for (const row of rows) {
    if (row.kind === 'fold') {
      if (!row.isOpen) settle(picture.steps[row.to], () => row.top + row.height / 2);
      continue;
    }
    const step = picture.steps[row.index];
    const last = new Map();
    for (const { events, actor, at } of row.moments) {
      last.set(actor, row.top + at);
      for (const event of events) {
        happen(event, step, row.top + at);
        last.set(event.actor, row.top + at);
      }
    }
    for (const { changes, actor, at } of row.moments) if (changes) last.set(actor, row.top + at);
    const end = row.top + (row.index === 0 ? 0 : (row.moments.at(-1)?.at ?? ROW.first));
    settle(step, (actor) => (step.plot ? end : (last.get(actor) ?? end)));
  }
  for (const span of open.values()) spans.push({ ...span, to: height });
  return spans.sort((one, other) => LOOKS.indexOf(one.look) - LOOKS.indexOf(other.look));
}

const isElection = ({ kind }) => kind.turns.some(([look, value]) => look === 'leads' && value);

/** Cut links that do not belong to an actor that is cut off. */
const lonelyCuts = ({ cut_links: links, actors }) =>
  links.filter((link) => !link.some((place) => has(actors[place], 'cut_off')));
