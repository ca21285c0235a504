// Helpers for all pages. Data is always inserted as text, never as markup.

const byId = (id) => document.getElementById(id);

function build(node, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (value === null || value === undefined || value === false) continue;
    if (name === 'onclick') node.addEventListener('click', value);
    else node.setAttribute(name, value === true ? '' : value);
  }
  node.append(...children.flat(3).filter((child) => !['', null, undefined, false].includes(child)));
  return node;
}

const html = (tag, attributes = {}, ...children) => build(document.createElement(tag), attributes, children);

const svg = (tag, attributes = {}, ...children) =>
  build(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

/** Replaces the content of an element. */
function fill(id, ...children) {
  byId(id).replaceChildren();
  build(byId(id), {}, children);
}

const span = (kind, ...children) => html('span', { class: kind }, ...children);

const button = (attributes, ...children) => html('button', { type: 'button', ...attributes }, ...children);

const path = (kind, d) => svg('path', { class: kind, d });

/** A name from data, isolated from the text direction around it, and visible even if it is empty. */
const named = (name) => html('bdi', {}, shown(name));

/** A sentence of ours, whose parts between backticks are code. */
const withCode = (text) => text.split(/`([^`]+)`/).map((part, place) => (place % 2 ? html('code', {}, part) : part));

/** The evidence of a violation. It is our own text for a failed recovery. Otherwise only a last line of advice is. */
function asEvidence({ invariant }, text) {
  if (invariant === 'recovery') return withCode(text);
  const end = text.lastIndexOf('\n');
  return end < 0 || invariant === 'no-panic' ? [text] : [text.slice(0, end), ...withCode(text.slice(end))];
}

/** The data embedded in the page. */
const readData = () => parseData(byId('picture').textContent);

/** Parses data for display. Characters that are invisible, or turn the text direction, become visible. */
function parseData(text) {
  const unseen = /[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;
  // Replacing takes time for every text, and most data has no such character, plain or escaped.
  const isCalm = !/[\u007f-\u009f\u200e\u200f\u202a-\u202e\u2066-\u2069]|\\u[0-2]|\\[bfrt]/.test(text);
  if (isCalm) return JSON.parse(text);
  const isCopied = (key) => key === 'scenario' || key === 'rust_test' || key === 'page';
  const calm = (key, value) =>
    typeof value === 'string' && !isCopied(key) ? value.replace(unseen, '\ufffd') : value;
  return JSON.parse(text, calm);
}

const shown = (name) => name || '(no name)';

/** A text of at most `length` characters. */
const clipped = (text, length) => (text.length > length ? `${text.slice(0, length - 1).trimEnd()}…` : text);

const plural = (count, one, many = `${one}s`) => `${count} ${count === 1 ? one : many}`;

/** The kind of violation; empty if the invariant has only one. */
const kindOf = ({ kind }) => (kind === 'violated' ? '' : (kind ?? '').replaceAll('-', ' '));

// Without this, a picture that is drawn in part would look complete.
addEventListener('error', ({ error }) => {
  if (!error || byId('failure')) return;
  const advice = 'This is a bug in Highwater; please report it. The command replay prints the run in a terminal.';
  const words = [html('b', {}, 'This page is incomplete: '), `${error.message}. ${advice}`];
  document.body.prepend(html('p', { id: 'failure', class: 'broken', role: 'alert' }, words));
});
