// Checks that a run is drawn completely, on a page of its own or on the page of `ui`.

/**
 * Returns the flaws of the drawn run. It runs in the browser. With the run's `picture`, the page must be at the first
 * violation, and its logs and marks are compared with the picture.
 */
export function flawsOf(picture) {
  const flaws = [];
  const say = (isGood, flaw) => isGood || flaws.push(flaw);
  const all = (selector) => [...document.querySelectorAll(selector)];
  const drawing = document.querySelector('#diagram svg');
  for (const failure of all('#failure, #said .broken')) flaws.push(failure.textContent);
  if (!drawing) return [...flaws, 'there is no diagram'];

  const texts = all('#diagram, #stall, .head, .side').map(({ innerHTML }) => innerHTML);
  say(!/\bNaN\b|\bundefined\b|\[object /.test(texts.join()), 'a value is missing in a text or a shape');
  say(!all('#eyebrow')[0].textContent.includes('as expected'), 'the run is said to be as expected');
  const { left, right } = drawing.getBoundingClientRect();
  for (const label of all('#diagram .label')) {
    const box = label.getBoundingClientRect();
    say(box.left >= left - 2 && box.right <= right + 4, `the label ${label.textContent} leaves the diagram`);
  }
  const [violation] = picture?.violations ?? [];
  if (!violation) return flaws;

  say(all('#violation-mark .name').length > 0, 'the violation has no mark');
  say(all('#violation-mark .diamond').length >= violation.actors.length, 'an actor of the violation has no mark');
  say(all('#step .broken').length > 0, 'the step does not name its violation');
  say(all('#diagram .events text').length > 0, 'the diagram has no labels');
  say(all('#logs tbody tr').length === picture.actors.length, 'an actor has no row');

  const logs = [];
  for (const { change } of picture.steps.slice(0, violation.step + 1)) {
    for (const { actor, log } of change.actors ?? []) logs[actor] = log ?? logs[actor];
  }
  const lengths = picture.actors.map((_, actor) => picture.entries[logs[actor] - 1]?.offset ?? 0);
  const drawn = all('#logs tbody tr').map((row) => row.querySelectorAll('td.entry').length + Number(row.querySelector('td.snapshot')?.dataset.entries ?? 0));
  // Of long logs, only a part is drawn.
  const isPart = all('#logs .part').length > 0;
  say(isPart || String(drawn) === String(lengths), `the logs have ${drawn} entries, not ${lengths}`);
  // A model with a clock decides itself which entries are events.
  const hasClock = picture.steps.some(({ change }) => 'tick' in change);
  say(hasClock || !lengths.includes(1) || all('#diagram .chip').length > 0, 'the diagram has no entries');
  const hasMarks = picture.steps.some(({ change }) => change.actors?.some(({ marks = [] }) => marks.length > 0));
  const title = all('#logs-title')[0].textContent;
  say(picture.entries.length > 0 || hasMarks || title.startsWith('State'), 'a model without logs is shown with logs');
  return flaws;
}
