// Checks the page of a stall.

/** Returns the flaws of its plot, its lanes and its logs. It runs in the browser, with the page as it opens. */
export function flawsOfStall() {
  const flaws = [];
  const say = (isGood, flaw) => isGood || flaws.push(flaw);
  const all = (selector) => [...document.querySelectorAll(selector)];
  const textOf = (selector) => all(selector).map(({ textContent }) => textContent).join(' ');
  const boxOf = (element) => element.getBoundingClientRect();

  const summary = textOf('#stall-summary');
  say(/(Writes|Reads):/.test(summary) === all('#plot .request').length > 0, 'the requests are not plotted');
  say(summary.includes('without a fault') === (all('#plot .fault').length === 0), 'the faults are not plotted');
  const hasBrokenLink = /reaches only|no link with|does not hear|cannot send to|(\S+) can only send.* \1 leads/;
  say(hasBrokenLink.test(summary) === all('#plot .link .fault').length > 0, 'the broken links are not plotted');

  const ending = all('#diagram .remark').find(({ textContent }) => textContent.startsWith('At the end'));
  const height = boxOf(ending).bottom;
  const lines = all('#diagram .leads').map(boxOf).filter(({ top, bottom }) => top < height && height < bottom);
  const leads = (lane) => lines.some(({ left }) => boxOf(lane).left < left && left < boxOf(lane).right);
  const drawn = all('.lanes .name').filter(leads).map(({ textContent }) => textContent);
  const leaders = all('#logs th:has(.badge.leader) bdi').map(({ textContent }) => textContent);
  say(String(drawn) === String(leaders), `at the end, the lanes show ${drawn} as leading, not ${leaders}`);

  for (const fields of all('#ending details p')) {
    say(textOf('#diagram .remark text').includes(fields.textContent), 'the lanes cut off the fields');
  }

  const [, offset] = /differ from offset (\d+)/.exec(textOf('#ending')) ?? [];
  if (offset !== undefined && all('#logs .part, #logs .snapshot').length > 0) {
    const column = all('#logs thead th').find(({ textContent }) => textContent === offset);
    const { left, right } = boxOf(all('#logs')[0]);
    say(column && left < boxOf(column).left && boxOf(column).right <= right, `the logs do not open at ${offset}`);
  }
  for (const row of all('#logs tbody tr')) {
    const snapshots = [...row.querySelectorAll('.cell')].filter(({ textContent }) => textContent.includes('snapshot'));
    say(snapshots.length <= 1, 'a snapshot has several cells');
  }
  return flaws;
}
