// Plots a stall over its ticks: roles and faults, the lag of each replica, and the waits of requests.

/* global FONT, byId, fill, fit, measure, path, plural, show, svg, withNames */
/* exported drawStall */

/** Sizes in pixels. */
const PLOT = { left: 72, right: 12, title: 22, band: 16, chart: 72, axis: 24, tickLabel: 90, leastLabel: 40, line: 13 };
/** A chart with a greater value is logarithmic, so that the usual values stay apart. */
const LINEAR_MAX = 50;

const ROLES = { leader: '★ leads', inside: 'in the ISR', outside: 'outside the ISR' };
const SHORT_ROLES = { leader: '★', inside: 'in', outside: 'out' };
const REQUEST_FATES = {
  served: 'served',
  refused: 'refused',
  failed: 'failed',
  lost: 'lost in a crash',
  open: 'unanswered',
};

/** Shows the plot if the first violation is a stall, and hides it otherwise. */
function drawStall({ actors, steps, violations: [violation] }) {
  const { plot, summary } = steps[violation?.step] ?? {};
  byId('stall').hidden = !plot;
  byId('stall-summary').hidden = !plot;
  // Across the whole head, the settings leave more room for a plot.
  document.querySelector(plot ? '.head' : '.what').append(byId('facts'));
  if (!plot) return;
  const start = violation.operation === 0 ? 'From its start' : `After step ${violation.operation}`;
  fill('stall-summary', withNames({ actors }, `${start}, ${summary}`));

  const width = byId('plot').clientWidth;
  const right = width - PLOT.right;
  const x = (tick) => PLOT.left + (tick / Math.max(1, plot.ticks)) * (right - PLOT.left);
  const frame = { plot, actors, x, right };
  const panels = [];
  let bottom = 0;
  for (const panel of [rolePanel(frame), lagPanel(frame), requestPanel(frame)].filter(Boolean)) {
    const title = svg('g', {}, svg('text', { class: 'label strong', x: 0, y: -8 }, panel.title));
    panels.push(svg('g', { transform: `translate(0 ${bottom + PLOT.title})` }, title, panel.shapes));
    bottom += PLOT.title + panel.height;
  }
  const height = bottom + PLOT.axis;
  const attributes = { width, height, viewBox: `0 0 ${width} ${height}`, role: 'img', 'aria-labelledby': 'stall-summary' };
  fill('plot', svg('svg', attributes, timeAxis(frame, bottom), panels, violationLine(frame, bottom)));
  show('plot-legend', plotLegend(frame));
}

/** The values of a series other than null, each with its first and last tick. */
function stretchesOf(points, end) {
  const all = points.map(([from, value], index) => ({ value, from, to: points[index + 1]?.[0] ?? end }));
  return all.filter(({ value }) => value !== null);
}

/** A restart takes no tick, but must be seen. */
const extentOf = ({ x }, { from, to }) => ({ x: x(from), width: Math.max(3, x(to) - x(from)) });

/** A row for the roles of each node, one for its faults, and those of broken links. */
function rolePanel(frame) {
  const { plot, actors, right } = frame;
  const shapes = [];
  let y = 0;
  plot.lanes.forEach((lane, actor) => {
    const roles = stretchesOf(lane.roles, plot.ticks).map((it) => ({ ...it, kind: it.value, words: ROLES[it.value] }));
    const faults = stretchesOf(lane.faults, plot.ticks).map((it) => ({ ...it, kind: 'fault', words: it.value }));
    const rows = [roles, faults].filter((row) => row.length > 0);
    if (rows.length === 0 && !hasLag(lane)) return;
    const name = svg('text', { class: `node-name node-${actor}`, x: PLOT.left - 6, y: y + 11 }, actors[actor]);
    shapes.push(svg('g', {}, name, path('boundary', `M${PLOT.left},${y + 7} H${right}`)));
    rows.forEach((row, index) => {
      shapes.push(row.map((stretch) => band(frame, actors[actor], stretch, y + index * PLOT.band)));
    });
    y += Math.max(1, rows.length) * PLOT.band;
  });
  for (const row of linkRows(frame)) {
    const name = svg('text', { class: 'tick', x: PLOT.left - 6, y: y + 11 }, 'links');
    const bands = row.map((stretch) => band(frame, 'links', stretch, y));
    shapes.push(svg('g', { class: 'link' }, name, path('boundary', `M${PLOT.left},${y + 7} H${right}`), bands));
    y += PLOT.band;
  }
  return y > 0 && { title: 'Roles and faults', height: y, shapes };
}

/** The times of broken links. Those that break together share a row. */
function linkRows({ plot, actors }) {
  const rows = new Map();
  for (const { from, to, is_broken: isBroken } of plot.links ?? []) {
    const row = rows.get(String(isBroken)) ?? { isBroken, names: [] };
    row.names.push(`${actors[from]} → ${actors[to]}`);
    rows.set(String(isBroken), row);
  }
  return [...rows.values()].map(({ isBroken, names }) =>
    stretchesOf(isBroken, plot.ticks)
      .filter(({ value }) => value)
      .map((stretch) => ({ ...stretch, kind: 'fault', words: `broken: ${names.join(', ')}` })),
  );
}

function band(frame, name, stretch, y) {
  const { kind, words, from, to } = stretch;
  const extent = extentOf(frame, stretch);
  const room = extent.width - 8;
  const shortest = SHORT_ROLES[kind] ?? (room > PLOT.leastLabel && fit(words, room - 1, FONT));
  const label = [words, shortest].find((it) => it && measure(it, FONT) < room);
  return svg(
    'g',
    { class: `band ${kind}` },
    svg('title', {}, `${name} ${words}, ticks ${from} to ${to}`),
    svg('rect', { ...extent, y, height: PLOT.band - 2, rx: 2 }),
    label && svg('text', { x: extent.x + 5, y: y + 11 }, label),
  );
}

const hasLag = ({ lag }) => lag.some(([, entries]) => entries !== null);

function lagPanel(frame) {
  const { plot, x } = frame;
  if (!plot.lanes.some(hasLag)) return null;
  const { y, background, scale } = chartOf(frame, plot.lanes.flatMap(({ lag }) => lag.map(([, entries]) => entries)));
  const lines = plot.lanes.map(({ lag }, actor) => {
    const stretches = stretchesOf(lag, plot.ticks);
    // Equal lags must not hide each other.
    const shift = 1.5 * (actor - 1);
    const moves = stretches.map(({ value, from, to }, index) => {
      const isJoined = stretches[index - 1]?.to === from;
      return `${isJoined ? 'L' : 'M'}${x(from)},${y(value) - shift} H${x(to)}`;
    });
    return moves.length > 0 && path(`lag node-${actor}`, moves.join(' '));
  });
  const hasLeader = plot.lanes.some(({ roles }) => roles.some(([, role]) => role === 'leader'));
  const title = `${plot.is_of_hw ? 'Lag of the HW' : 'Lag'} behind the ${hasLeader ? 'leader' : 'longest log'}, in entries`;
  return { title: title + scale, height: PLOT.chart, shapes: [background, lines] };
}

function requestPanel(frame) {
  const { plot, x, right } = frame;
  const { requests, allowed_wait: allowed } = plot;
  if (requests.length === 0) return { title: 'No client sends a request', height: 0, shapes: [] };
  const { y, background, scale } = chartOf(frame, [allowed, ...requests.map(({ wait }) => wait)]);
  const shapes = [background];
  if (allowed !== null) shapes.push(path('limit', `M${PLOT.left},${y(allowed)} H${right}`));
  for (const request of requests) {
    const { name, fate, tick, wait, count } = request;
    const parts = [`${name}:`, `${REQUEST_FATES[fate]} after ${plural(wait, 'tick')}`];
    const words = parts.join(' ');
    const mark = requestMark(request, x(tick), y(wait));
    mark.append(svg('title', {}, `tick ${tick}, ${words}${count > 1 ? `; the longest of ${count}` : ''}`));
    shapes.push(mark);
    if (request.is_named) shapes.push(...callout(frame, parts, x(tick), y(wait)));
  }
  return { title: `Wait of each request, in ticks${scale}`, height: PLOT.chart, shapes };
}

/** A circle for a write, and a triangle for a read. */
function requestMark({ is_read: isRead, fate }, x, y) {
  const shape = isRead ? 'm0,-3.2 l3,5.4 h-6 z' : 'm-2.2,0 a2.2,2.2 0 1 0 4.4,0 a2.2,2.2 0 1 0 -4.4,0';
  return path(`request ${fate}`, `M${x},${y} ${shape}`);
}

/** Words beside a mark, on the side that has room, and never over the axis. In a narrow chart, each part gets a line. */
function callout({ right }, parts, x, y) {
  const widthOf = (line) => measure(line, `650 ${FONT}`);
  const room = Math.max(right - x, x - PLOT.left) - 8;
  const lines = widthOf(parts.join(' ')) <= room ? [parts.join(' ')] : parts;
  const width = Math.max(...lines.map(widthOf));
  const start = x + 8 + width < right ? x + 8 : Math.max(PLOT.left + 2, x - 8 - width);
  const above = y - 6 - (lines.length - 1) * PLOT.line;
  const first = above < 0 && lines.length > 1 ? y + PLOT.line + 2 : Math.max(8, above);
  return lines.map((line, index) => svg('text', { class: 'label strong harmful callout', x: start, y: first + index * PLOT.line }, line));
}

/** The vertical scale for these values, and a background with its grid and the times of faults. */
function chartOf(frame, values) {
  const { plot, right } = frame;
  const most = Math.max(1, ...values);
  const isLinear = most <= LINEAR_MAX;
  const share = (value) => (isLinear ? value / most : Math.log1p(value) / Math.log1p(most));
  const y = (value) => PLOT.chart - 3 - share(value) * (PLOT.chart - 8);
  const middle = Math.floor(isLinear ? most / 2 : Math.sqrt(most));
  const grid = [...new Set([0, middle, most])].map((value) => [
    path('boundary', `M${PLOT.left},${y(value)} H${right}`),
    svg('text', { class: 'tick', x: PLOT.left - 8, y: y(value) + 4 }, String(value)),
  ]);
  const faults = plot.lanes.flatMap((lane) => stretchesOf(lane.faults, plot.ticks));
  const shades = faults.map((fault) => svg('rect', { ...extentOf(frame, fault), y: 0, height: PLOT.chart }));
  const background = [svg('g', { class: 'shade' }, shades), svg('g', {}, grid)];
  return { y, background, scale: isLinear ? '' : ' (log scale)' };
}

function timeAxis({ plot, x, right }, y) {
  const least = Math.max(1, (plot.ticks * PLOT.tickLabel) / (right - PLOT.left));
  const power = 10 ** Math.floor(Math.log10(least));
  const interval = power * [1, 2, 5, 10].find((factor) => factor * power >= least);
  const shapes = [svg('text', { class: 'tick', x: PLOT.left - 16, y: y + 16 }, 'tick')];
  // The last label gives way to that of the violation.
  for (let tick = 0; x(tick) < right - 1.6 * PLOT.tickLabel; tick += interval) {
    shapes.push(path('boundary', `M${x(tick)},${PLOT.title} V${y + 4}`));
    shapes.push(svg('text', { class: 'tick centred', x: x(tick), y: y + 16 }, String(tick)));
  }
  return svg('g', {}, shapes);
}

const violationLine = ({ plot, right }, y) =>
  svg(
    'g',
    { class: 'violation main' },
    path('rule', `M${right + 6},${PLOT.title - 4} V${y + 4}`),
    svg('text', { class: 'label strong harmful ending', x: right + 10, y: y + 16 }, `violated at ${plot.ticks} ✗`),
  );

function plotLegend({ plot, actors }) {
  const line = (kind) => path(kind, 'M16,8 H38');
  const box = (kind) => svg('g', { class: `band ${kind}` }, svg('rect', { x: 16, y: 2, width: 22, height: 12, rx: 2 }));
  const isEver = (series, matches) => plot.lanes.some((lane) => lane[series].some(([, value]) => matches(value)));
  const items = Object.entries(ROLES).map(([role, words]) => [isEver('roles', (it) => it === role), words, box(role)]);
  items.push([isEver('faults', (it) => it !== null) || plot.links !== undefined, 'a fault', box('fault')]);
  items.push(...plot.lanes.map((lane, actor) => [hasLag(lane), `lag of ${actors[actor]}`, line(`lag node-${actor}`)]));
  for (const isRead of [false, true]) {
    for (const [fate, words] of Object.entries(REQUEST_FATES)) {
      const request = plot.requests.find((it) => it.is_read === isRead && it.fate === fate);
      if (request) items.push([true, `${isRead ? 'read' : 'write'} ${words}`, requestMark(request, 34, 8)]);
    }
  }
  items.push([plot.allowed_wait !== null, `allowed once settled: ${plot.allowed_wait} ticks`, line('limit')]);
  return items;
}
