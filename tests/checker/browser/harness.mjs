// What the browser tests of commands share: a browser, a folder, and the server of `ui`.

import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { pathToFileURL } from 'node:url';

/** No program may keep a test waiting for ever. */
export const LIMIT = { timeout: 600_000, killSignal: 'SIGKILL' };

export const DESKTOP = { width: 1280, height: 800 };
export const PHONE = { width: 390, height: 720 };

/** An empty folder, which ends with the process. */
export const scratch = mkdtempSync(join(tmpdir(), 'highwater-browser-'));
process.on('exit', () => rmSync(scratch, { recursive: true }));

/** @param {string} playwright The folder of playwright-core. */
export async function launch(playwright) {
  const { chromium } = await import(pathToFileURL(resolve(playwright, 'index.mjs')));
  return chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium' });
}

/** Starts `ui`. Returns its address, and a function that ends it. */
export function start(program, ...options) {
  const server = spawn(program, ['ui', ...options], { ...LIMIT, stdio: ['ignore', 'pipe', 'inherit'] });
  const end = () =>
    new Promise((done) => {
      server.once('exit', done);
      // It may have ended already.
      if (!server.kill('SIGINT')) done();
    });
  return new Promise((done, fail) => {
    server.once('exit', (code) => fail(new Error(`${program} ui ended with ${code}`)));
    server.stdout.on('data', (said) => {
      const address = /open (\S+)/.exec(said)?.[1];
      if (address) done({ address, end });
    });
  });
}

/** Whether an element is visible in the window, and in the scrolling boxes around it. */
export function isInSight(page, selector) {
  /* global getComputedStyle, innerHeight, innerWidth */
  return page.evaluate((wanted) => {
    const part = document.querySelector(wanted);
    if (!part) return false;
    const { left, right, top, bottom } = part.getBoundingClientRect();
    const boxes = [{ left: 0, top: 0, right: innerWidth, bottom: innerHeight }];
    for (let box = part.parentElement; box; box = box.parentElement) {
      if (/auto|scroll|hidden/.test(getComputedStyle(box).overflowY)) boxes.push(box.getBoundingClientRect());
    }
    const isWide = boxes.every((box) => right > box.left && left < box.right);
    return isWide && bottom > top && boxes.every((box) => top >= box.top - 1 && bottom <= box.bottom + 1);
  }, selector);
}
