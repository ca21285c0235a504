// Explains the symbols that occur in the picture.

/** The symbols for marks in logs, in the order of the picture's legend. */
const MARKS = ['▲', '▣', '◆', '●'];

const signOf = (place) => MARKS[place % MARKS.length];

function drawLegends(picture) {
  const { steps, messages, legend } = picture;
  const [main] = picture.violations;
  const isEver = (is) => steps.some(({ change }) => change.actors?.some(is));
  const inStall = steps.at(-1).events.flatMap((event) => event.looks ?? []).flat();
  const looks = (look) => inStall.includes(look) || isEver((actor) => actor.looks?.includes(look));
  const fates = new Set(messages.flatMap(({ arrivals }) => arrivals.map(({ fate }) => fate)));
  const isCut = inStall.includes('cut_off') || steps.some(
    (step) => lonelyCuts(step).length > 0 || step.actors.some((actor) => isCutOff(step, actor)),
  );
  const across = (kind, ...parts) => svg('g', { class: kind }, ...parts, path('lane', 'M20,0 V16'));
  const line = (fate, isDuplicated) =>
    svg(
      'g',
      { class: `message ${fate}` },
      path('line', 'M2,8 H30'),
      isDuplicated && path('core', 'M2,8 H30'),
      tip(fate, isDuplicated, 32, 8, 0),
    );
  const star = svg('text', { class: 'star', x: 20, y: 13 }, '★');
  const traced = svg('rect', { x: 4, y: 1, width: 32, height: 14, rx: 4 });
  show('diagram-legend', [
    [looks('leads'), 'leads', svg('g', {}, path('leads', 'M20,6 V16'), star)],
    [
      looks('member'),
      `in the ${legend.group}`,
      across('', svg('rect', { class: 'member', x: 12, y: 0, width: 16, height: 16 })),
    ],
    [looks('down'), 'down', path('lane down', 'M20,0 V16')],
    [isCut, 'cut off, or a link is cut', across('cut', svg('rect', { x: 7, y: 0, width: 26, height: 16 }))],
    [fates.has('delivered'), 'delivered', line('delivered')],
    [messages.some(({ arrivals }) => arrivals.some(({ late }) => late)), 'late, or a copy', svg('g', { class: 'late' }, line('delivered'))],
    [fates.has('rejected'), 'rejected', line('rejected')],
    [fates.has('dropped'), 'lost', line('dropped')],
    [messages.some(({ arrivals }) => arrivals.length === 0), 'in flight at the end', line('flying')],
    [messages.some(({ duplicated }) => duplicated), 'duplicated', line('delivered', true)],
    [picture.cycle?.from <= picture.cycle?.to, 'repeats forever', loopBack(4, 14)],
    [
      main?.offset > 0,
      `offset ${shownOffset(picture, main?.offset)}, named in the violation`,
      svg('g', { class: 'chip traced epoch-1' }, traced),
    ],
    [
      main?.actors.length > 0,
      'violation',
      svg('g', { class: 'violation main' }, path('diamond', 'M20,0 L28,8 L20,16 L12,8 Z')),
    ],
  ]);
  const sample = (kind, text) => span(`sample ${kind}`, text);
  const hasLogs = picture.entries.length > 0;
  show('logs-legend', [
    [hasLogs, `an entry of ${epochWord(picture)} 1`, sample('entry epoch-1', shortEpoch(picture, 1))],
    [
      hasLogs && steps[0].committed !== null,
      'committed up to here',
      sample('committed-sample', legend.committed),
    ],
    ...legend.marks.map(({ name, meaning }, place) => [
      isEver(({ marks }) => (marks?.[place] ?? null) !== null),
      meaning,
      sample('mark', signOf(place) + name),
    ]),
    [hasLogs, 'removed in this step', html('del', { class: 'sample' }, 'entry')],
  ]);
}

function show(id, items) {
  const used = items.filter(([isUsed]) => isUsed);
  byId(id).hidden = used.length === 0;
  fill(
    id,
    used.map(([, words, sample]) => {
      const isDrawing = sample.namespaceURI.endsWith('svg');
      const symbol = isDrawing
        ? svg('svg', { width: 40, height: 16, 'aria-hidden': 'true' }, sample)
        : sample;
      return html('li', {}, symbol, ' ', words);
    }),
  );
}
