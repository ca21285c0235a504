// The pages of searches and nights, and the ways between them and their findings.
//
//   node tests/checker/browser/results.mjs PLAYWRIGHT_CORE_FOLDER HIGHWATER

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { after, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { DESKTOP, LIMIT, PHONE, isInSight, launch, scratch } from './harness.mjs';

const [playwright, highwater] = process.argv.slice(2);
const browser = await launch(playwright);
after(() => browser.close());

/** Runs a command, and opens a page that it has written. */
async function open(options, file, viewport = DESKTOP) {
  spawnSync(resolve(highwater), options, { ...LIMIT, cwd: scratch });
  const page = await (await browser.newContext({ viewport })).newPage();
  await page.goto(String(pathToFileURL(join(scratch, file))));
  return page;
}

const themeOf = (page) => page.locator('html').getAttribute('data-theme');

const KEEP_PROPOSAL = 'search --model isr:distributed --without keep-proposal --seed 81 --html search';

for (const [line, file] of [
  [KEEP_PROPOSAL, 'search/search.html'],
  ['explore --model kip:101 --replicas 2 --max-leader-epoch 2 --html explore', 'explore/explore.html'],
  ['nightly --without match-before-join --for 10m --sequences 20000 --seed 0 --out night', 'night/index.html'],
]) {
  test(`${file} opens with what broke, and leads there and back`, async () => {
    const page = await open(line.split(' '), file);
    const address = page.url();
    const requireOrigin = async () => {
      assert.ok((await page.locator('.made-by').innerText()).endsWith(`highwater ${line}`));
      assert.doesNotMatch(await page.locator('body').innerText(), /`/);
    };
    await requireOrigin();
    assert.ok(await isInSight(page, '.findings tr:nth-child(2)'));
    const evidence = await page.locator('.findings td:last-child').first().innerText();
    await page.click('#theme');
    await page.locator('.findings a').first().click();
    await page.locator('#story .last').waitFor();
    await requireOrigin();
    assert.ok((await page.locator('#step').innerText()).includes(evidence.split('\n')[0]));
    assert.equal(await themeOf(page), 'dark');
    await page.click('#theme');
    await page.click('#back');
    await page.waitForURL(address);
    assert.equal(await themeOf(page), 'light');
  });
}

test('the head of a finding is whole, and a late message stands out', async () => {
  const file = resolve('corpus/regressions/isr-distributed-without-keep-proposal.json');
  const page = await open(['replay', file, '--html', 'finding.html'], 'finding.html');
  const isCut = (all) => all.some(({ scrollHeight, clientHeight }) => scrollHeight > clientHeight + 1);
  assert.ok(!(await page.locator('.what, .story').evaluateAll(isCut)));
  assert.match(await page.locator('#story').innerText(), /a copy.*→ None.*should not change/);
  /* global getComputedStyle */
  const colour = (selector) => page.locator(selector).first().evaluate((line) => getComputedStyle(line).stroke);
  assert.notEqual(await colour('#diagram .late .line'), await colour('#diagram .delivered:not(.late) .line'));
});

test('the plot of a stall is legible on a phone', async () => {
  const page = await open(['replay', resolve('tests/isr/deaf-leader.json'), '--html', 'stall.html'], 'stall.html', PHONE);
  assert.match(await page.locator('#plot .link .fault text').textContent(), /^broken: node-/);
  const axis = await page.locator('#plot .link .boundary').boundingBox();
  const callouts = await page.locator('#plot .callout').all();
  assert.ok(callouts.length > 0);
  for (const callout of callouts) {
    const { x, width } = await callout.boundingBox();
    assert.ok(x >= axis.x - 2 && x + width <= PHONE.width, `${x} + ${width}`);
  }
});
