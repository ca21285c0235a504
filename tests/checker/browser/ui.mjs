// Walks through runs on the page of `ui`, as a person would.
//
//   node tests/checker/browser/ui.mjs PLAYWRIGHT_CORE_FOLDER TEST PROGRAM SCENARIO [TEST PROGRAM SCENARIO ...]
//
// Each SCENARIO ends in a violation. The TEST `open` checks its picture, and takes one step from the start. The TEST
// `walk` takes back the last steps, takes harmless ones instead, and saves the run. PROGRAM must replay it with the
// same result.

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { flawsOf } from './flaws.mjs';
import { LIMIT, launch, scratch, start } from './harness.mjs';

const [playwrightFolder, ...programs] = process.argv.slice(2);
if (!playwrightFolder || programs.length === 0 || programs.length % 3 !== 0) {
  console.error('usage: node ui.mjs PLAYWRIGHT_CORE_FOLDER TEST PROGRAM SCENARIO [TEST PROGRAM SCENARIO ...]');
  process.exit(2);
}
const browser = await launch(playwrightFolder);

function expect(isSo, what) {
  if (!isSo) throw new Error(what);
}

/** Opens the page of `ui`, and checks the picture of the run. */
async function visit(address) {
  const context = await browser.newContext({ viewport: { width: 1400, height: 900 }, acceptDownloads: true });
  const page = await context.newPage();
  page.setDefaultTimeout(15_000);
  const errors = [];
  page.on('pageerror', (error) => errors.push(error.message));
  page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
  const answer = page.waitForResponse(`${address}run`);
  await page.goto(address);
  const picture = await (await answer).json();
  await page.locator('#offers :is(.offer, .nothing), #failure').first().waitFor();
  const flaws = await page.evaluate(flawsOf, picture);
  expect(flaws.length === 0, flaws.join('; '));
  return { context, page, errors };
}

async function open(program, file, { address }) {
  const { context, page, errors } = await visit(address);
  await page.keyboard.press('End');
  await page.keyboard.press('Home');
  await page.locator('.offer:not(:disabled)').last().click();
  await page.locator('#position', { hasText: /^1 \// }).waitFor();
  errors.push(...(await page.evaluate(flawsOf)));
  expect(errors.length === 0, errors.join('\n'));
  await context.close();
}

async function walk(program, file, { address, end }) {
  const { context, page, errors } = await visit(address);
  const said = (id) => page.locator(id).innerText();
  const shows = (text) => page.locator('#position', { hasText: text }).waitFor();
  const settled = () => page.waitForFunction(() => !/^(|Looking ahead …)$/.test(document.querySelector('#ahead').textContent));

  await page.locator('#checks-title', { hasText: 'violated' }).waitFor();
  expect((await said('#eyebrow')).includes('Violated'), 'the run that was opened is violated');
  const [, last] = /\/ (\d+)/.exec(await said('#position'));

  // A few steps earlier, the page finds the violation ahead.
  const back = Math.min(3, Number(last));
  for (let step = 0; step < back; step += 1) await page.keyboard.press('ArrowLeft');
  await shows(`${last - back} / ${last}`);
  await page.locator('#go-there').waitFor();
  expect((await said('#ahead')).includes('more step'), 'a violation lies ahead');

  // Now the test leaves this run by a step that violates nothing.
  for (let step = 2; step < back; step += 1) await page.keyboard.press('ArrowRight');
  const keep = last - Math.min(2, back);
  await shows(`${keep} / ${last}`);
  // The next step of the opened run is excluded, because it would only continue that run.
  await page.keyboard.press('ArrowRight');
  const next = (await said('#position')).replace(/^[\d /]+/, '');
  await page.keyboard.press('ArrowLeft');
  await shows(`${keep} / ${last}`);
  const harmless = page.locator('.offer:not(:disabled):not(:has(.bad))').filter({ hasNotText: next });
  await harmless.last().click();
  await shows(`${keep + 1} / ${keep + 1}`);
  await settled();
  expect(!(await said('#eyebrow')).includes('Violated'), 'nothing is violated on another way');
  expect((await page.locator('.run').count()) === 2, 'the first way is still there');

  // One more step is taken, and undone.
  const words = await said('#position');
  await harmless.first().click();
  await shows(`${keep + 2} / ${keep + 2}`);
  await page.keyboard.press('u');
  await shows(`${keep + 1} / ${keep + 1}`);
  expect((await said('#position')) === words, 'undone is as it was');

  // The new run can be undone to the step where it left the first one, and redone.
  await page.keyboard.press('u');
  await shows(`${keep} / ${keep}`);
  await page.keyboard.press('r');
  await shows(`${keep + 1} / ${keep + 1}`);

  // What is saved is what was seen.
  const download = page.waitForEvent('download');
  await page.selectOption('#save', 'Scenario');
  const saved = join(scratch, 'saved.json');
  await (await download).saveAs(saved);
  expect(JSON.parse(readFileSync(saved)).operations.length === keep + 1, 'all operations are saved');
  const replayed = spawnSync(program, ['replay', saved], { ...LIMIT, encoding: 'utf8' });
  expect(replayed.status === 0, `replay ends with ${replayed.status}: ${replayed.stdout}${replayed.stderr}`);

  // A reload loses nothing.
  await page.reload();
  await shows(`${keep + 1} / ${keep + 1}`);
  expect((await page.locator('.run').count()) === 2, 'both runs are there again');
  expect(errors.length === 0, errors.join('\n'));

  // Requests with a wrong key or from another page are refused.
  const elsewhere = address.replace(/[0-9a-f]{32}/, '0'.repeat(32));
  for (const [url, headers] of [
    [elsewhere, {}],
    [`${address}start`, { Origin: 'http://example.org' }],
  ]) {
    const answer = await fetch(url, { method: headers.Origin ? 'POST' : 'GET', headers });
    expect(answer.status === 403 && (await answer.text()) === '', `${url} is refused, and nothing is said`);
  }

  // Once the server has ended, the page says so.
  expect((await end()) === 0, 'Ctrl-C ends it well');
  await page.keyboard.press('ArrowLeft');
  await page.locator('#said', { hasText: 'is not responding' }).waitFor();
  await context.close();
}

let failed = 0;
for (let place = 0; place < programs.length; place += 3) {
  const [test, program, file] = programs.slice(place, place + 3);
  let server;
  try {
    server = await start(program, file);
    await { open, walk }[test](program, file, server);
    console.log(`${program} ui ${file}: ok`);
  } catch (error) {
    failed += 1;
    console.error(`${program} ui ${file}: ${error.message}`);
  }
  await server?.end();
}
await browser.close();
process.exit(failed === 0 ? 0 : 1);
