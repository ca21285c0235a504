// Requests to the server of this page, and saving of files.

/** The unanswered questions, by kind. */
const questions = new Map();

/**
 * Sends a question to the server. Returns null if the same kind of question is asked again before the answer. Throws an
 * error with the server's explanation if the question is invalid.
 */
async function ask(what, question = {}, kind = what) {
  questions.get(kind)?.abort();
  const control = new AbortController();
  questions.set(kind, control);
  try {
    const answer = await fetch(what, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify(question),
      signal: control.signal,
    });
    const text = await answer.text();
    if (!answer.ok) throw new Error(text || `the server answers with ${answer.status}`);
    return text;
  } catch (error) {
    if (error.name === 'AbortError') return null;
    // The browser's message for a failed connection does not help users.
    if (error instanceof TypeError)
      throw new Error(
        'highwater is not responding. Save the run as a scenario, start highwater ui again, and open it there.',
      );
    throw error;
  } finally {
    if (questions.get(kind) === control) questions.delete(kind);
  }
}

const stopAsking = (what) => questions.get(what)?.abort();

/** Offers a text as a download. */
function save(name, text) {
  const address = URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' }));
  html('a', { href: address, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(address), 1000);
}

/** The key of the data that survives a reload of the page, if the browser allows it. */
const KEPT = `highwater-runs ${location.pathname}`;

function keep(value) {
  try {
    sessionStorage.setItem(KEPT, JSON.stringify(value));
  } catch {
    // Storage is full or forbidden, so a reload starts anew.
  }
}

function kept() {
  try {
    return JSON.parse(sessionStorage.getItem(KEPT));
  } catch {
    return null;
  }
}
