// Sends the operator's requests, and reports one outcome for each action: done, not done, or unknown.
import {byId, copies, element} from './dom.js';
import {authorization} from './token.js';

const READ_MILLIS = 5000;
// Only batches and releases take this long. Without a quorum, the node gives up within seconds.
const ACTION_MILLIS = 60000;
// How much longer than its timeout the page waits for a response.
const TRANSIT_MILLIS = 5000;
// A browser opens six connections to a node. The header and the list need the others.
const REQUESTS_MAX = 3;
// A later action removes no failure that has been shown for less than this.
const FAILURE_MILLIS = 10000;
// An action waits this long for a node that is silent or has no quorum. A node that refuses the action says so earlier.
const OUTAGE_MILLIS = 8000;
const CONFLICT = 409;
const STALE = 412;

const inFlight = new Set();
// The actions without an outcome, by their request.
const pending = new Map();
// For each action that has been sent, the time of that by its AbortController.
const sent = new Map();
// Why the node cannot finish an action, and since when. Null while it can.
let outage = null;

/** Takes the result of a poll that began at the given time, and ends the actions that have waited through a long outage. */
export function noteOutage(reason, began) {
  outage = reason ? {reason, since: outage?.since ?? began} : null;
  for (const [controller, at] of outage ? sent : []) {
    if (performance.now() - Math.max(at, outage.since) >= OUTAGE_MILLIS) {
      controller.abort(reason);
    }
  }
}

/** Drops what the library tells a programmer: the outcome, which would be repeated, and how far the request got. */
function sentence(error) {
  const plain = error.replace(/^(Not applied|Not read|Outcome unknown): /, '')
      .replace(/^\[0\]\./, 'at ')
      .replace(/the deadline of \d+ ms passed (after|before) .*/s, () => outage?.reason ?? 'the cluster did not answer in time')
      .replace(/\. Phase: .*/s, '');
  return `${plain.replace(/^./, first => first.toUpperCase())}.`;
}

/** Fails with an error whose notApplied is true only if the request has had no effect, and never will. */
async function request(method, path, parameters, timeout, {body, signal, parse = JSON.parse} = {}) {
  const query = Object.entries({...parameters, timeout}).map(([key, value]) => `${key}=${encodeURIComponent(value)}`);
  const signals = [AbortSignal.timeout(timeout + TRANSIT_MILLIS), signal].filter(Boolean);
  const response = await fetch(`${path}?${query.join('&')}`,
      {method, body, headers: authorization(), signal: AbortSignal.any(signals)}).catch(() => null);
  const answer = await response?.text().then(text => response.ok ? parse(text) : JSON.parse(text)).catch(() => null);
  if (response?.ok && answer) {
    return answer;
  }
  const status = response?.status ?? 0;
  const message = typeof answer?.error === 'string' ? sentence(answer.error)
    : status >= 400 ? `A proxy or the node answered with status ${status}.`
    : typeof signal?.reason === 'string' ? sentence(signal.reason) : 'The node did not answer.';
  // A proxy answers 408 or 499 if it gives up on a request that it may have forwarded.
  const refused = status >= 400 && status < 499 && status !== 408;
  throw Object.assign(new Error(message), {status, answer, notApplied: answer?.outcome ? answer.outcome === 'not_applied' : refused});
}

async function inTurn(start) {
  while (inFlight.size >= REQUESTS_MAX) {
    await Promise.race(inFlight);
  }
  const result = start();
  const ended = result.catch(() => {}).then(() => inFlight.delete(ended));
  inFlight.add(ended);
  return result;
}

/** Loads a document. options.signal ends the request, and options.parse replaces JSON.parse. */
export const get = (path, parameters, options) => request('GET', path, parameters, READ_MILLIS, options);

/** Loads the list that is open. */
export const readList = (list, parameters, signal) => get(`console/${list}`, parameters, {signal});

/** Loads what a button needs. */
export const read = (list, parameters) => inTurn(() => readList(list, parameters));

/** Removes the outcomes. An action that still waits reports its own wherever the operator is by then. */
export const clearResults = () => byId('console-result').querySelectorAll('p:not([data-tone=WAITING])').forEach(line => line.remove());

/** Adds a line to the results, and removes the old ones. Returns a function that rewrites the line. */
export function report(tone, ...text) {
  const line = element('p');
  const rewrite = (newTone, ...newText) => {
    line.dataset.tone = newTone;
    line.dataset.until = {WAITING: Infinity, GOOD: 0}[newTone] ?? performance.now() + FAILURE_MILLIS;
    line.replaceChildren(...copies(newText));
    return line.textContent;
  };
  [...byId('console-result').children].filter(old => Number(old.dataset.until) < performance.now()).forEach(old => old.remove());
  rewrite(tone, ...text);
  byId('console-result').append(line);
  return rewrite;
}

function send(path, parameters, timeout, body) {
  const controller = new AbortController();
  sent.set(controller, performance.now());
  return request('POST', path, parameters, timeout, {body, signal: controller.signal}).finally(() => sent.delete(controller));
}

async function perform(path, parameters, {what, body, done, stale, timeout = ACTION_MILLIS}) {
  const rewrite = report('WAITING', 'Waiting: ', ...what, '…');
  const answer = await inTurn(() => send(path, parameters, timeout, body)).catch(failure => {
    const changed = failure.status === STALE || (failure.status === CONFLICT && failure.answer?.index !== undefined);
    const reason = changed && stale || failure.message;
    const text = failure.notApplied ? rewrite('BAD', 'Not done: ', ...what, `. ${reason}`)
      : rewrite('WARNING', 'Outcome unknown: ', ...what, `. ${reason} It may have happened, or may still happen.`);
    throw Object.assign(new Error(text), {reported: true, stale: changed, unknown: !failure.notApplied});
  });
  rewrite(answer.warning ? 'WARNING' : 'GOOD', 'Done: ', ...what, '.', ...[done?.(answer) ?? []].flat(), answer.warning ? ` ${answer.warning}.` : '');
}

/**
 * Sends an action, unless the same one still waits for its outcome. Rejects with the outcome's text unless it is done.
 *
 * action.what names the action and its target, action.done(answer) returns a further sentence, and action.stale is the reason
 * to give if the target has changed.
 */
export function post(path, parameters, action) {
  const key = JSON.stringify([path, parameters, action.what[0], action.body]);
  if (!pending.has(key)) {
    pending.set(key, perform(path, parameters, action).finally(() => pending.delete(key)));
  }
  return pending.get(key);
}
