// Goals, keys and saved runs of the explorer.
//
//   node tests/checker/browser/explorer.mjs PLAYWRIGHT_CORE_FOLDER HIGHWATER

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { after, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { DESKTOP, LIMIT, PHONE, isInSight, launch, scratch, start } from './harness.mjs';

const [playwright, highwater] = process.argv.slice(2);
const browser = await launch(playwright);
after(() => browser.close());

const TOUR = 'corpus/regressions/kip-101-strong-isr.json';
const FINDING = 'corpus/regressions/published-committed-prefix-agreement-isr-members-disagree.json';

/** Defines a test of the page of `ui` with these options. */
function explore(name, options, use, viewport = DESKTOP) {
  test(name, async (t) => {
    const { address, end } = await start(highwater, ...options);
    const context = await browser.newContext({ viewport });
    t.after(() => context.close().then(end));
    const page = await context.newPage();
    const errors = [];
    page.on('pageerror', (error) => errors.push(error.message));
    // Without its last slash, as chat programs cut it.
    await page.goto(address.slice(0, -1));
    await settled(page);
    await use(page);
    assert.deepEqual(errors, []);
  });
}

const settled = (page) => page.locator('#ahead', { hasText: /violation|✗|There|matches|No such|field/ }).waitFor();
const position = async (page) => /^\d+ \/ \d+/.exec(await page.locator('#position').innerText())[0];
const shows = (page, text) => page.locator('#position', { hasText: text }).waitFor();

async function find(page, goal) {
  await page.fill('#goal', goal);
  await page.press('#goal', 'Enter');
  await settled(page);
  return page.locator('#ahead').innerText();
}

async function save(page, form) {
  const download = page.waitForEvent('download');
  await page.selectOption('#save', form);
  const file = join(scratch, (await download).suggestedFilename());
  await (await download).saveAs(file);
  return file;
}

explore('what is saved agrees with replay', [], async (page) => {
  for (const [index, words] of ['submit k0=v1 LEADER', 'elect node-2'].entries()) {
    await page.locator('.offer', { hasText: words }).first().click();
    await shows(page, `${index + 1} / ${index + 1}`);
    await settled(page);
  }
  const [saved, scenario] = [await save(page, 'Page'), await save(page, 'Scenario')];
  const { status, stdout } = spawnSync(highwater, ['replay', '--json', scenario], LIMIT);
  const { violations } = JSON.parse(stdout);
  assert.equal(status, 0);
  const test = readFileSync(await save(page, 'Rust test'), 'utf8');
  assert.equal(test, readFileSync('tests/compatibility/generated/saved.rs', 'utf8'));
  await page.goto(String(pathToFileURL(saved)));
  assert.match(await page.locator('#eyebrow').innerText(), new RegExp(`Violated\\s+${violations[0].invariant}`));
});

explore('a finding stays the same file', [FINDING], async (page) => {
  await page.getByRole('button', { name: 'Continue stepping' }).click();
  await page.getByRole('button', { name: 'Run until idle' }).waitFor();
  assert.equal(readFileSync(await save(page, 'Scenario'), 'utf8'), readFileSync(FINDING, 'utf8'));
});

explore('goals name the roles of nodes', ['--model', 'isr:distributed'], async (page) => {
  const suggestions = await page.locator('#conditions option').evaluateAll((all) => all.map(({ value }) => value));
  assert.ok(suggestions.some((it) => it.includes(', ISR')));
  assert.match(await find(page, suggestions.join(', ')), /already matches/);
  assert.match(await find(page, 'node-1 leads, node-2 leads'), /in 2 more steps/);
  await page.click('#go-there');
  await shows(page, '2 / 2');
  assert.deepEqual(await page.locator('#logs th:has(.badge.leader) bdi').allTextContents(), ['node-1', 'node-2']);
});

explore('keys reach a text box, and not the page', [TOUR], async (page) => {
  const before = await position(page);
  for (const box of ['#goal', '#filter']) {
    await page.locator(box).pressSequentially('k0=v1?nure');
    for (const key of ['Home', 'ArrowRight', 'x', 'End', 'ArrowLeft', 'y']) await page.keyboard.press(key);
    assert.equal(await page.inputValue(box), 'kx0=v1?nurye');
  }
  assert.equal(await position(page), before);
  await page.click('#checks-title');
  await page.keyboard.press('ArrowLeft');
  assert.notEqual(await position(page), before);
});

explore('no key acts behind the help', [], async (page) => {
  await page.locator('.offer').first().click();
  await shows(page, '1 / 1');
  await page.evaluate(() => document.querySelector('#undo').addEventListener('click', () => (document.title = 'undone')));
  await page.keyboard.press('?');
  await page.keyboard.press('u');
  assert.notEqual(await page.title(), 'undone');
  await page.keyboard.press('Escape');
  await page.keyboard.press('u');
  assert.equal(await page.title(), 'undone');
});

explore('a reload keeps the marks and the comparison', [TOUR, FINDING], async (page) => {
  const marked = page.locator('.run', { hasText: '✗' });
  await marked.nth(1).waitFor();
  await page.selectOption('#compare', { index: 1 });
  await page.reload();
  await marked.nth(1).waitFor();
  await page.locator('#other', { hasText: 'difference' }).waitFor();
});

explore(
  'a phone shows the error of a goal, and has large buttons',
  [TOUR],
  async (page) => {
    assert.match(await find(page, 'r2 laeds'), /did you mean r2 leads\?/);
    assert.ok(await isInSight(page, '#ahead .broken'));
    const { width, height } = await page.locator('#previous').boundingBox();
    assert.ok(width >= 44 && height >= 44, `${width} × ${height}`);
  },
  PHONE,
);
