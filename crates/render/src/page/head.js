// The information around the steps: the violation, its story, and how to run it again.

/** Maximum number of characters of a headline in large type. */
const LONGEST_HEADLINE = 150;

function drawHead(picture, go) {
  const [main] = picture.violations;
  const name = picture.name || picture.file.split('/').at(-1);
  fill('name', main ? 'counterexample' : 'run', name && [' · ', named(name)]);
  fill(
    'eyebrow',
    picture.cycle && !main
      ? span('verdict', '∞ For ever')
      : span(`verdict ${picture.verdict}`, VERDICTS[picture.verdict] ?? picture.verdict),
    main && [span('invariant', main.invariant), span('kind', kindOf(main))],
    // A finding expects its own violation, so a met expectation is no good news.
    picture.expectation_met === false && span('expected', `The file expects: ${picture.expectation}`),
  );
  const headline = main
    ? sentence(isPrinted(main) ? `“${main.invariant}” no longer holds` : withoutAdvice(picture, main).split(VOCABULARY.beforeState)[0])
    : picture.cycle
      ? `${picture.name && `${picture.name}: `}${cycleInWords(picture.cycle)}.`
      : picture.verdict === 'undecided'
        ? 'No violation is proved, and checking was incomplete.'
        : 'No invariant is violated in this run.';
  fill('evidence', withAllNames(picture, asEvidence(main ?? {}, headline)));
  byId('evidence').classList.toggle('long', headline.length > LONGEST_HEADLINE);
  fill('statement', main?.statement && [html('b', {}, 'What must hold: '), withCode(sentence(main.statement))]);
  drawNotes(picture, go);
  drawEnding(picture);
  const { model, title, captions } = picture;
  const refused = picture.steps.filter((step) => step.refused).length;
  showTerms('facts', [
    ['model', title.startsWith(model) ? title : `${model} ${title}`],
    ...(captions?.settings ? [['settings', withBreaks(captions.settings)]] : picture.configuration),
    ...RESERVATIONS.map(([term, list]) => picture[list].length > 0 && [term, withCode(picture[list].join(', '))]),
    main && picture.cycle && ['for ever', cycleInWords(picture.cycle)],
    !main && refused > 0 && ['refused', plural(refused, 'step')],
    picture.halted && ['run', `ended early: ${picture.halted}`],
    captions?.advice && ['if intended', withCode(captions.advice)],
  ]);
}

const withoutAdvice = ({ captions }, { evidence }) => evidence.replace(`\n${captions?.advice}`, '');

/** Lets a list break after its commas, and not inside its words. */
const withBreaks = (text) =>
  text.split(/(?<=[, ])/).flatMap((part) => [part.length < 30 ? span('unbroken', part) : part, html('wbr', {})]);

/** If a phase after the operations fails: how the actors ended, and which events repeat. */
function drawEnding(picture) {
  const step = picture.steps[picture.violations[0]?.step];
  const isShown = step?.number === null;
  const terms = [
    ['Who waits', isShown ? textsIn(step, VOCABULARY.stallWaits).map((text) => text.replace(/\.$/, '')) : []],
    ['At the end', isShown && picture.hasLogs ? endOf(picture, step) : []],
    ['Keeps repeating', isShown ? textsIn(step, VOCABULARY.repeated) : []],
  ];
  const line = ([term, parts]) => html('p', {}, html('b', {}, `${term}: `), withAllNames(picture, withCode(`${parts.join('; ')}.`)));
  const fields = (isShown ? textsIn(step, VOCABULARY.stallFields) : []).map((text) => html('p', {}, text));
  fill(
    'ending',
    terms.filter(([, parts]) => parts.length > 0).map(line),
    fields.length > 0 && html('details', {}, html('summary', {}, 'Fields and timers of the stuck nodes'), fields),
  );
}

function endOf(picture, step) {
  const [leaders, down] = ['leads', 'down'].map((look) => thoseWho(step, look));
  const offset = firstDifference(picture, logsIn(step));
  return [
    leaders.length === 0 ? 'no leader' : `${inNames(picture, leaders)} ${leaders.length > 1 ? 'lead' : 'leads'}`,
    down.length > 0 && `${inNames(picture, down)} ${down.length > 1 ? 'are' : 'is'} down`,
    offset > 0 && `the logs differ from offset ${shownOffset(picture, offset)} on`,
  ].filter(Boolean);
}

/** A part of the summary of a recovery that is too long to be drawn in full. */
const textsIn = ({ events }, name) =>
  events.filter(({ kind }) => kind.name === name).map(({ values }) => shown(values[0]));

function cycleInWords({ from, to }) {
  if (from > to) return `nothing more happens after step ${to}`;
  return `step ${to} leads back to where step ${from} began`;
}

function showTerms(id, terms) {
  const used = terms.filter(Boolean);
  fill(
    id,
    used.map(([term, ...value]) => html('div', {}, html('dt', {}, term), html('dd', {}, value))),
  );
}

const RESERVATIONS = [
  ['not checked', 'not_checked'],
  ['undecided, by a limit of the checker', 'undecided'],
];

const VERDICTS = { violated: '✗ Violated', clean: '✓ Clean', undecided: '? Undecided' };

/** Prevents line breaks at the hyphens of actors' names. */
function withNames({ actors }, text) {
  const names = actors.filter(({ length }) => length > 0 && length < 24);
  if (names.length === 0) return [text];
  const literal = (name) => name.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  const pattern = new RegExp(
    `(${[...names]
      .sort((one, other) => other.length - one.length)
      .map(literal)
      .join('|')})`,
  );
  return text.split(pattern).map((part, place) => (place % 2 ? span('unbroken', part) : part));
}

/** The same for the texts among several parts. */
const withAllNames = (picture, parts) => parts.flatMap((part) => (typeof part === 'string' ? withNames(picture, part) : part));

/** Formats a text as a sentence. A name or value at its start keeps its case. */
function sentence(text) {
  const start = /^(?:the|an?|every|live|once|epochs|per|any|no)\b/.test(text);
  const first = start ? text[0].toUpperCase() + text.slice(1) : text;
  return /[.!?]$/.test(first) ? first : `${first}.`;
}

/** Further violations, and facts that are worth knowing regardless of the verdict. Long lists are folded. */
function drawNotes(picture, go) {
  const others = picture.violations
    .slice(1)
    .map((violation) => ({ ...violation, words: evidenceOf(picture, violation) }));
  const lists = new Map();
  if (others.length > 0)
    lists.set(others.length > 2 ? `${others.length} more violated on the way or after` : '', others);
  for (const notice of picture.notices)
    lists.set(notice.heading, [...(lists.get(notice.heading) ?? []), notice]);
  const line = ({ step, invariant, words }, heading) =>
    html(
      'li',
      { title: words, class: heading ? 'notice' : null },
      heading && [html('b', {}, heading), ': '],
      invariant && '✗ ',
      button({ class: 'link', onclick: () => go(step) }, `step ${step}`),
      ' ',
      invariant && [html('b', {}, invariant), ': '],
      invariant ? asEvidence({ invariant }, words) : withCode(words),
    );
  fill(
    'notes',
    [...lists].map(([heading, items]) => {
      if (items.length === 1) return html('ul', {}, line(items[0], heading));
      const list = html(
        'ul',
        {},
        items.map((item) => line(item)),
      );
      if (items.length > 2) return html('details', {}, html('summary', {}, heading), list);
      return html('div', {}, heading && html('b', {}, heading), list);
    }),
  );
}

function drawStory(picture, go) {
  const { story } = picture;
  byId('story').parentElement.hidden = !story;
  if (!story) return;
  const item = ({ step, event, effects, is_harm: isHarm }, place) => {
    const isLast = place === story.lines.length - 1;
    return html(
      'li',
      { class: isLast ? 'last' : null },
      button(
        { 'data-step': step, onclick: () => go(step) },
        span('number', isLast ? `✗ ${step}` : String(step)),
        span(
          'told',
          html('b', { title: picture.steps[step].words }, withNames(picture, event)),
          isLast && html('strong', {}, ' — here it breaks'),
          !isLast && isHarm && html('strong', {}, ` — ${harmInWords(picture, step)}`),
          effects.length > 0 && withNames(picture, `: ${effects.join('; ')}`),
        ),
      ),
    );
  };
  fill('story', story.lines.map(item));
  fill('story-title', 'How it happened', !story.is_whole && html('small', {}, ' the steps that matter most'));
  // If the window is too low for all of it, its end matters most.
  const box = byId('story').parentElement;
  box.scrollTop = box.scrollHeight;
}

/** The rules that would have prevented the violation, the latest step to enable them, and their effect there. */
function drawRemedies({ remedies, violations }, go) {
  const line = ({ rules, step, instead }) => {
    const says = rules.map(([, statement]) => statement).filter(Boolean);
    const names = rules.map(([name], place) => [place > 0 && ' and ', html('b', {}, name)]);
    const when =
      step === null
        ? ', even if enabled after the last operation'
        : step === 0
          ? ', if enabled from the start'
          : [', if enabled before ', button({ class: 'link', onclick: () => go(step) }, `step ${step}`)];
    return html(
      'li',
      { title: [...says, ...instead].join('\n') },
      names,
      when,
      says.length > 0 && withCode(`: ${says.map(sentence).join(' ')}`),
      instead.length > 0 && [says.length > 0 ? html('br', {}) : '; ', clipped(instead.join('; '), LONGEST_HEADLINE)],
    );
  };
  const list = (some) => html('ul', {}, some.map(line));
  const [shown, more] = [remedies.slice(0, REMEDIES), remedies.slice(REMEDIES)];
  fill(
    'remedies',
    remedies.length > 0 && html('h2', {}, `${violations[0].invariant} would hold with`),
    list(shown),
    more.length > 0 && html('details', {}, html('summary', {}, `${more.length} more`), list(more)),
  );
}

const REMEDIES = 2;

function harmInWords({ remedies }, index) {
  if (remedies.length === 1) return 'this step does the harm';
  const late = remedies.filter(({ step }) => step === index);
  return `after this it is too late for ${late.map(({ rules }) => rules.map(([name]) => name).join(' and ')).join(', ')}`;
}

function drawScenario(picture) {
  const file = picture.file || 'scenario.json';
  const texts = [
    ['command', `${picture.program} replay ${/^[\w./:-]+$/.test(file) ? file : `'${file.replaceAll("'", "'\\''")}'`}`],
    ['scenario', picture.scenario],
    ...(picture.rust_test[0] ? [['Rust test', picture.rust_test.join(picture.scenario)]] : []),
  ];
  fill(
    'scenario',
    texts.map(([name, text]) => {
      const area = html('textarea', {
        readonly: true,
        'aria-label': `The ${name}`,
        spellcheck: 'false',
        rows: Math.min(16, text.split('\n', 16).length + 1),
      });
      // The text can be long, so it is inserted only when it is shown or copied.
      const write = () => area.value === '' && (area.value = text);
      const details = html(
        'details',
        name === 'command' ? { open: true } : {},
        html('summary', {}, `The ${name}`),
        area,
      );
      const copier = button(
        {
          onclick: () => {
            write();
            copy(name, area, details);
          },
        },
        `Copy the ${name}`,
      );
      details.addEventListener('toggle', write);
      if (details.open) write();
      return html('div', { class: 'text' }, details, copier);
    }),
  );
}

async function copy(name, area, details) {
  let isCopied = false;
  try {
    await navigator.clipboard.writeText(area.value);
    isCopied = true;
  } catch {
    // There is no clipboard, or it is forbidden. Copy selected visible text instead.
    details.open = true;
    area.focus();
    area.select();
    isCopied = document.execCommand('copy');
  }
  byId('copied').textContent = isCopied
    ? `The ${name} is copied.`
    : `The ${name} is selected: copy it with Ctrl+C.`;
}
