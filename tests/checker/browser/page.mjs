// Opens every HTML page of a folder in a browser and uses it as a reader would.
//
//   node tests/checker/browser/page.mjs PLAYWRIGHT_CORE_FOLDER HTML_FOLDER [SCREENSHOT_FOLDER]
//
// PLAYWRIGHT_CORE_FOLDER is node_modules/playwright-core; the browser is $CHROMIUM or /usr/bin/chromium.

import { mkdirSync, readFileSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { flawsOf } from './flaws.mjs';
import { isInSight } from './harness.mjs';
import { flawsOfStall } from './stall.mjs';

const [playwrightFolder, htmlFolder, screenshotFolder] = process.argv.slice(2);
if (!htmlFolder) {
  console.error('usage: node page.mjs PLAYWRIGHT_CORE_FOLDER HTML_FOLDER [SCREENSHOT_FOLDER]');
  process.exit(2);
}

const DESKTOP = { width: 1280, height: 800 };
const PHONE = { width: 390, height: 844 };
const LONGEST_OPENING = 2000;
const LEAST_CONTRAST = 4.5;
/** With more than MANY_STEPS steps, a page has only those in sight in its document: at most MOST_ELEMENTS elements. */
const MANY_STEPS = 2000;
const MOST_ELEMENTS = 8000;

const { chromium } = await import(pathToFileURL(resolve(playwrightFolder, 'index.mjs')));
const names = readdirSync(htmlFolder)
  .filter((name) => name.endsWith('.html'))
  .sort();
if (screenshotFolder) mkdirSync(screenshotFolder, { recursive: true });
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
  args: ['--no-sandbox'],
});

let failed = 0;
for (const name of names) {
  const problems = [];
  const say = (isGood, problem) => isGood || problems.push(problem);
  let opening = 0;
  try {
    opening = await testPage(name, say);
  } catch (error) {
    problems.push(`the test stopped: ${error.message.split('\n')[0]}`);
  }
  if (problems.length > 0) failed += 1;
  const verdict = problems.length === 0 ? 'ok' : `FAILED: ${problems.join('; ')}`;
  console.log(`${name}: opened in ${Math.round(opening)} ms: ${verdict}`);
}
await browser.close();
console.log(
  names.length === 0 ? `no HTML pages in ${htmlFolder}` : `${names.length} pages, ${failed} failed`,
);
process.exit(failed > 0 || names.length === 0 ? 1 : 0);

async function testPage(name, say) {
  const url = pathToFileURL(resolve(htmlFolder, name)).href;
  const inContext = async (viewport, colorScheme, use) => {
    const context = await browser.newContext({ viewport, colorScheme });
    const page = await context.newPage();
    page.on('console', (message) => {
      if (['error', 'warning'].includes(message.type())) say(false, `console: ${message.text()}`);
    });
    page.on('pageerror', (error) => say(false, `error: ${error.message}`));
    page.on('request', (request) => {
      const asked = request.url();
      if (asked.split('#')[0] !== url && !asked.startsWith('data:')) say(false, `asks for ${asked}`);
    });
    await page.goto(url);
    const result = await use(page);
    await context.close();
    return result;
  };

  const opening = await inContext(DESKTOP, 'light', async (page) => {
    const isReplay = (await page.locator('#slider').count()) > 0;
    const milliseconds = await timeToDraw(page);
    if (name.includes('long')) {
      say(milliseconds < LONGEST_OPENING, `opens in ${Math.round(milliseconds)} ms`);
    }
    await screenshot(page, name, 'desktop-light');
    await (isReplay ? testReplay(page, say) : testIndex(page, say));
    await testNames(page, say);
    const prose = await page.locator('.head, #step').allInnerTexts();
    say(!prose.join().includes('`'), 'backticks show raw');
    await testContrast(page, say, 'light');
    if (name === 'nodes-with-log.html') await testOddPictures(page, say, name);
    return milliseconds;
  });
  await inContext(DESKTOP, 'dark', async (page) => {
    await testContrast(page, say, 'dark');
    await screenshot(page, name, 'desktop-dark');
  });
  await inContext(PHONE, 'light', async (page) => {
    const excess = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
    say(excess <= 0, `is ${excess} px too wide for a phone`);
    await screenshot(page, name, 'phone-light', true);
  });
  return opening;
}

/** From the start of navigation until the scripts have run and something is painted. */
function timeToDraw(page) {
  return page.evaluate(
    () =>
      new Promise((done) => {
        const look = () => {
          const [paint] = performance.getEntriesByName('first-contentful-paint');
          const [{ loadEventEnd }] = performance.getEntriesByType('navigation');
          if (paint && loadEventEnd > 0) done(Math.max(paint.startTime, loadEventEnd));
          else requestAnimationFrame(look);
        };
        look();
      }),
  );
}

async function screenshot(page, name, kind, isWhole = false) {
  if (!screenshotFolder) return;
  await page.screenshot({
    path: join(screenshotFolder, `${name.replace('.html', '')}-${kind}.png`),
    fullPage: isWhole,
  });
}

/** A text without its invisible characters, which a page shows in its own way. */
function visible(text) {
  return text.replace(/[\p{C}\ufffd]/gu, '');
}

/** What a reader sees of the chosen step. */
function shownState(page) {
  return page.evaluate(() => ({
    value: Number(document.querySelector('#slider').value),
    current: [...document.querySelectorAll('.operation[aria-current]')].map(({ dataset }) =>
      Number(dataset.step),
    ),
    live: document.querySelector('#live').textContent,
    hash: location.hash,
  }));
}

async function testReplay(page, say) {
  const picture = await page.evaluate(() => JSON.parse(document.querySelector('#picture').textContent));
  const { steps, violations, actors, legend } = picture;
  const last = steps.length - 1;
  const violated = violations[0]?.step ?? last;
  const wordsOf = (index) => steps[index].words;

  const first = await shownState(page);
  say(first.value === violated, `opens at step ${first.value}, not ${violated}`);
  say(first.hash === '', 'puts a step in the address before anyone asks');
  say(await isInSight(page, '#evidence'), 'the evidence is not in sight at first');
  if (violations.length > 0) {
    say(await isInSight(page, '#eyebrow .violated'), 'the verdict is not in sight at first');
    say(await isInSight(page, '#story .last'), 'the end of the story is not in sight at first');
    const isStall = picture.kinds.some(({ name }) => name === 'stall_heading') && violations[0].phase === 'recovery';
    say(
      await isInSight(page, isStall ? '#plot .violation' : '#violation-mark .rule, #violation-mark'),
      'the violation is not in sight at first',
    );
    if (isStall) for (const flaw of await page.evaluate(flawsOfStall)) say(false, flaw);
  }

  for (const flaw of await page.evaluate(flawsOf, picture)) say(false, flaw);

  const states = statesOf(picture);
  const elements = () => page.evaluate(() => document.querySelectorAll('*').length);
  const press = async (key, expected) => {
    await page.keyboard.press(key);
    const state = await shownState(page);
    const title = await page.locator('#logs-title').textContent();
    const { committed } = states[expected];
    const agreed = committed === null ? '' : `: ${legend.committed} ${committed}`;
    const place = expected === 0 ? 'at the start' : `after step ${expected}`;
    say(title.endsWith(`${place}${agreed}`), `step ${expected} is said to have ${title}`);
    await testValues(page, say, states[expected], expected);
    if (steps.length > MANY_STEPS) {
      say((await elements()) <= MOST_ELEMENTS, `${await elements()} elements at step ${expected}`);
      say(await isInSight(page, '.operation[aria-current] .words'), `step ${expected} is not in sight`);
    }
    say(state.value === expected, `${key} leads to step ${state.value}, not ${expected}`);
    say(
      state.current.length === 1 && state.current[0] === expected,
      `after ${key} step ${state.current} is current`,
    );
    say(state.hash === `#step=${expected}`, `after ${key} the address ends in ${state.hash}`);
    say(
      visible(state.live).includes(visible(wordsOf(expected))),
      `after ${key} step ${expected} is not announced`,
    );
  };
  await press('Home', 0);
  for (let index = 1; index <= Math.min(3, last); index += 1) await press('ArrowRight', index);
  if (last >= 1) await press('ArrowLeft', Math.min(3, last) - 1);
  await press('End', last);
  await press('ArrowRight', last);
  if (actors.length === 0) await testBare(page, say, states);
  if (violations.length > 0) {
    await press('v', violated);
    say(await isInSight(page, '#violation-mark'), 'after v the violation is not in sight');
    const start = Math.max(0, violated - 300);
    await openAt(page, start, say);
    for (let index = start + 1; index <= violated; index += 1) await page.keyboard.press('ArrowRight');
    say((await shownState(page)).value === violated, 'stepping does not lead to the violation');
    say(await isInSight(page, '#violation-mark'), 'after stepping there the violation is not in sight');
  }

  if (steps.length > MANY_STEPS) await testScrolling(page, say, elements);
  await page.locator('#slider').focus();
  await press('Home', 0);
  if (last >= 1) await press('ArrowRight', 1);
  const isWide = await page
    .locator('#logs:visible, #table:visible')
    .first()
    .evaluate((region) => {
      region.focus();
      return region.scrollWidth > region.clientWidth;
    });
  await page.keyboard.press('ArrowRight');
  const isMoved = (await shownState(page)).value !== Math.min(1, last);
  say(
    isMoved === (!isWide && last > 1),
    isWide ? 'logs cannot be scrolled with keys' : 'logs take keys that they do not need',
  );
  await page.locator('#to-violation, #help-open').last().focus();
  await page.keyboard.press('?');
  say(await page.locator('#help').evaluate((dialog) => dialog.open), '? does not open the help');
  await page.keyboard.press('Escape');

  await page.locator('.operation[aria-current]').focus();
  await page.keyboard.press('Home');
  await press('ArrowDown', Math.min(1, last));
  await press('ArrowUp', 0);
  say(
    await page.evaluate(() => document.activeElement.matches('.operation[aria-current]')),
    'the focus is lost in the list',
  );
  await testCopies(page, say);
  await openAt(page, last, say);
}

/** Models can report anything. The page draws it, or else says that it is incomplete. */
async function testOddPictures(page, say, name) {
  const text = readFileSync(resolve(htmlFolder, name), 'utf8');
  const [, before, data, after] = /^(.*?id="picture">)(.*?)(<\/script>.*)$/s.exec(text);
  const open = async (tab, change) => {
    const picture = JSON.parse(data);
    change(picture, picture.steps.flatMap(({ events = [] }) => events));
    await tab.goto('about:blank');
    await tab.setContent(before + JSON.stringify(picture).replaceAll('<', '\\u003c') + after);
    return picture;
  };
  const long = `Append { ${'entry: Some((1, [v1])), '.repeat(40)}}`;
  const oddities = {
    'events without messages': (picture, events) => {
      picture.messages = [];
      for (const event of events) delete event.message;
    },
    'events without actors': (_, events) => events.forEach((event) => delete event.actor),
    'events without values': (_, events) => events.forEach((event) => delete event.values),
    'actors without lanes': ({ messages }, events) => {
      for (const event of events) event.actor = 9;
      for (const message of messages) message.to = 9;
    },
    'messages that never arrive': ({ messages }) => messages.forEach((message) => (message.arrivals = [])),
    'messages to their sender': ({ messages }) => messages.forEach((message) => (message.to = message.from)),
    'marks without names': ({ legend }) => (legend.marks = []),
    'long texts': ({ messages, steps }) => [...messages, ...steps].forEach((one) => (one.words = long)),
    'another word for an epoch': (picture) => (picture.epochs = { word: 'ballot', names: { 1: '1.2' } }),
  };
  for (const [oddity, change] of Object.entries(oddities)) {
    const picture = await open(page, change);
    const flaws = await page.evaluate(flawsOf, picture);
    if (oddity === 'another word for an epoch') {
      say((await page.locator('#logs td.entry').first().innerText()).includes('ballot 1.2'), 'entries have no ballot');
    }
    say(await isInSight(page, '#violation-mark'), `with ${oddity}: the violation is not in sight`);
    await page.keyboard.press('Home');
    for (let index = 1; index < picture.steps.length; index += 1) await page.keyboard.press('ArrowRight');
    for (const flaw of [...flaws, ...(await page.evaluate(flawsOf))]) say(false, `with ${oddity}: ${flaw}`);
  }
  // In a tab of its own, where the error is expected.
  const tab = await page.context().newPage();
  await open(tab, (picture) => delete picture.remedies);
  say(await isInSight(tab, '#failure'), 'a page that fails does not say so');
}

/** The state after each step, without the logs. */
function statesOf({ steps }) {
  const states = [];
  let state = { committed: null, table: [], cells: [], isNew: false };
  for (const { change } of steps) {
    const { at = 0, gone = 0, new: rows = [] } = change.table ?? {};
    const cells = [...state.cells];
    for (const { actor, cells: own } of change.actors ?? []) cells[actor] = own ?? cells[actor] ?? [];
    state = {
      committed: change.committed ?? state.committed,
      table: state.table.toSpliced(at, gone, ...rows),
      cells,
      isNew: states.length > 0 && change.table !== undefined,
    };
    states.push(state);
  }
  return states;
}

/** The page shows every value after a step, and marks what is new in the table. */
async function testValues(page, say, { table, cells, isNew }, step) {
  const { rows, isMarked, said } = await page.evaluate(() => {
    const isSo = (node) => !node.matches?.('del, .tag');
    const textOf = ({ childNodes }) => [...childNodes].filter(isSo).map((node) => node.textContent);
    return {
      rows: [...document.querySelectorAll('#table td > div')].map((row) => textOf(row).join('').trim()),
      isMarked: document.querySelector('#table del, #table .tag') !== null,
      said: document.querySelector('#logs').textContent,
    };
  });
  const sorted = (texts) => JSON.stringify(texts.map((text) => visible(text).trim()).sort());
  const values = table.map(([, value]) => value);
  say(sorted(rows.filter(Boolean)) === sorted(values), `the table after step ${step} has ${sorted(rows)}`);
  say(isMarked === isNew, `what is new after step ${step} is ${isMarked ? '' : 'not '}marked`);
  for (const [name, value] of cells.flat()) {
    say(visible(said).includes(visible(value)), `after step ${step} nothing says ${name} ${value}`);
  }
}

/** If a model has no lanes, the changes of a step stand beside it. */
async function testBare(page, say, states) {
  say(!(await page.locator('#logs').isVisible()), 'there is a place for the logs of nobody');
  say((await page.locator('.lanes .name:not(.overall)').count()) === 0, 'there are lanes of nobody');
  const changed = states.findLastIndex(({ isNew }) => isNew);
  if (changed < 0) return;
  await openAt(page, changed, say);
  const told = await page.locator('#diagram .events text').allTextContents();
  const changes = await page.locator('#step .changes li').allTextContents();
  say(changes.length > 0, `nothing says what step ${changed} changed`);
  const isBeside = told.some((text) => changes[0]?.startsWith(text.replace('…', '')));
  say(isBeside, `what step ${changed} changed does not stand beside it`);
}

/** Opens the address of a step, and waits until the page shows this step. */
async function openAt(page, step, say) {
  await page.goto(`${page.url().split('#')[0]}#step=${step}`);
  const isShown = page.waitForFunction(
    (wanted) => Number(document.querySelector('#slider').value) === wanted,
    step,
  );
  const isSo = await isShown.then(
    () => true,
    () => false,
  );
  say(isSo, `the step in the address, ${step}, is not shown`);
}

/** The document has the rows that the reader scrolls to, and few others. */
async function testScrolling(page, say, elements) {
  for (const share of [0.2, 0.9, 0.5]) {
    const found = await page.evaluate(async (part) => {
      const box = document.querySelector('#diagram');
      box.scrollTop = box.scrollHeight * part;
      for (let frame = 0; frame < 3; frame += 1) await new Promise((done) => requestAnimationFrame(done));
      const { left, top, bottom } = box.getBoundingClientRect();
      const at = (y) => document.elementFromPoint(left + 60, y)?.closest('.operations li');
      const drawn = [...document.querySelectorAll('#diagram .events > *')].map((one) =>
        one.getBoundingClientRect(),
      );
      return {
        rows: [top + 60, (top + bottom) / 2, bottom - 30].every(at),
        events: drawn.some((one) => one.top > top && one.bottom < bottom),
      };
    }, share);
    say(found.rows, `no rows where it was scrolled to ${share}`);
    say(found.events, `no events where it was scrolled to ${share}`);
    say((await elements()) <= MOST_ELEMENTS, `${await elements()} elements when scrolled to ${share}`);
  }
}

async function testCopies(page, say) {
  const buttons = page.locator('#scenario button');
  for (let index = 0; index < (await buttons.count()); index += 1) {
    await page.locator('#copied').evaluate((place) => (place.textContent = ''));
    await buttons.nth(index).click();
    const isSaid = page.waitForFunction(
      () => /copied|selected/.test(document.querySelector('#copied').textContent),
    );
    say(
      await isSaid.then(
        () => true,
        () => false,
      ),
      'copying says nothing',
    );
  }
}

async function testIndex(page, say) {
  const { scenarios } = await page.evaluate(() => JSON.parse(document.querySelector('#picture').textContent));
  const visible = page.locator('.entry-of-index:visible');
  say((await visible.count()) === scenarios.length, 'not every scenario is listed');
  const linked = await page
    .locator('.entry-of-index a')
    .evaluateAll((links) => links.map((link) => link.getAttribute('href')));
  const pages = scenarios.filter((scenario) => scenario.page !== null).map((scenario) => scenario.page);
  say(JSON.stringify(linked.sort()) === JSON.stringify(pages.sort()), 'not every page is linked');
  if (scenarios.length === 0) return;
  await page.locator('#filter').fill('nothing is called like this');
  say((await visible.count()) === 0, 'the filter hides nothing');
  await page.locator('#filter').fill(scenarios[0].name.toUpperCase());
  say((await visible.count()) >= 1, 'the filter does not find a name');
  await page.locator('#filter').fill('');
  say((await visible.count()) === scenarios.length, 'an empty filter hides something');
}

/** Every control has an accessible name. */
async function testNames(page, say) {
  const nameless = await page.evaluate(() => {
    const usable = document.querySelectorAll('a, button, input, textarea, summary, select, [tabindex="0"]');
    const nameOf = (element) =>
      element.getAttribute('aria-label') ??
      (element.hasAttribute('aria-labelledby')
        ? document.getElementById(element.getAttribute('aria-labelledby'))?.textContent
        : (element.labels?.[0]?.textContent ?? element.textContent));
    return [...usable]
      .filter((element) => !nameOf(element)?.trim())
      .map((element) => element.outerHTML.slice(0, 80));
  });
  say(nameless.length === 0, `no name: ${nameless.join(', ')}`);
}

/** Texts have enough contrast with the background that is painted behind them. */
async function testContrast(page, say, scheme) {
  const poor = await page.evaluate((least) => {
    const canvas = document.createElement('canvas').getContext('2d', { willReadFrequently: true });
    const parse = (colour) => {
      canvas.clearRect(0, 0, 1, 1);
      canvas.fillStyle = colour;
      canvas.fillRect(0, 0, 1, 1);
      return [...canvas.getImageData(0, 0, 1, 1).data];
    };
    const light = (colour) => {
      const [red, green, blue] = colour.map((part) => {
        const share = part / 255;
        return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
      });
      return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
    };
    const groundOf = (element) => {
      for (let box = element; box; box = box.parentElement) {
        const ground = parse(getComputedStyle(box).backgroundColor);
        if (ground[3] === 255) return ground;
      }
      return [255, 255, 255, 255];
    };
    const found = new Set();
    for (const element of document.querySelectorAll('body *')) {
      const hasText = [...element.childNodes].some((node) => node.nodeType === 3 && node.data.trim() !== '');
      const isDrawn = element.namespaceURI.endsWith('svg') && element.localName !== 'text';
      if (!hasText || isDrawn || element.matches('script, :disabled') || !element.checkVisibility()) continue;
      const style = getComputedStyle(element);
      const text = light(parse(element.localName === 'text' ? style.fill : style.color));
      const chip = element.localName === 'text' && element.parentElement.querySelector('rect');
      const ground = light(chip ? parse(getComputedStyle(chip).fill) : groundOf(element));
      const contrast = (Math.max(text, ground) + 0.05) / (Math.min(text, ground) + 0.05);
      if (contrast < least && !element.matches('.bang')) {
        found.add(`${element.localName}.${element.getAttribute('class') ?? ''} ${contrast.toFixed(1)}`);
      }
    }
    return [...found];
  }, LEAST_CONTRAST);
  say(poor.length === 0, `poor contrast in ${scheme}: ${poor.slice(0, 5).join(', ')}`);
}
