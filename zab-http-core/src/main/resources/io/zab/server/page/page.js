// Polls the server for the state of the cluster and shows it. A node and the demo serve the same page.
import {byId, clock, setText} from './dom.js';
import {showCharts} from './charts.js';
import {showConsole} from './console.js';
import {showFailover} from './failover.js';
import {showMembers, showUpgrade} from './members.js';
import {showNodes} from './nodes.js';
import {showRecipes} from './recipes.js';
import {authorization, refusal, showSignIn} from './token.js';
import {showZookeeper} from './zookeeper.js';

const POLL_MILLIS = 250;
const POLL_TIMEOUT_MILLIS = 4000;
const ACTION_TIMEOUT_MILLIS = 30000;
const ERROR_MILLIS = 10000;

const main = document.querySelector('main');
// One callback for each action that has been answered, but whose result the page does not show yet.
const answered = [];
let last = null;
let errorTimer;

function showSummary({tone, title, detail}) {
  const summary = byId('summary');
  summary.dataset.tone = tone;
  setText(summary.firstElementChild, title);
  setText(summary.lastElementChild, detail);
}

function show(state, members) {
  const subject = state.self === null ? 'live demo' : `node ${state.self} of cluster ${state.cluster}`;
  document.title = `zab ${subject}`;
  setText(byId('subject'), subject);
  showSignIn(false);
  // Only a node that runs the recipes has the console's routes.
  main.hidden = showConsole(state.self !== null && !state.zookeeper);
  main.classList.remove('stale');
  showSummary(state.summary);
  if (main.hidden) {
    return;
  }
  showNodes(state, members, act);
  showMembers(state, members, act);
  showCharts(state);
  showFailover(state);
  showRecipes(state);
  showZookeeper(state);
}

function showUnreachable() {
  main.classList.add('stale');
  showSummary({
    tone: 'BAD',
    title: last === null ? 'Server unreachable' : last.self === null ? 'Demo unreachable' : 'Node unreachable',
    detail: last === null ? 'Trying again.' : `The page shows the state of ${clock(last.now)} and keeps trying.`,
  });
}

function showRefused(status, error) {
  main.hidden = true;
  showConsole(false);
  showSummary({tone: 'WARNING', title: error ? 'Access denied' : 'Token needed', detail: error ?? refusal(status)});
  showSignIn(!error);
}

/** Sends an action. Resolves when the page shows its result. */
async function act(node, action) {
  const error = byId('error');
  error.hidden = true;
  try {
    const response = await fetch(`nodes/${node}/${action}`, {
      method: 'POST',
      signal: AbortSignal.timeout(ACTION_TIMEOUT_MILLIS),
    });
    if (!response.ok) {
      throw new Error((await response.json()).error);
    }
  } catch (failure) {
    setText(error, `Could not ${action} node ${node}: ${failure.message}`);
    error.hidden = false;
    clearTimeout(errorTimer);
    errorTimer = setTimeout(() => error.hidden = true, ERROR_MILLIS);
  }
  await new Promise(resolve => answered.push(resolve));
}

/** Returns the status, which is 0 without a response, the body of a successful one, and a refusal that no token cures. */
async function load(path) {
  try {
    const response = await fetch(path, {headers: authorization(), signal: AbortSignal.timeout(POLL_TIMEOUT_MILLIS)});
    if (response.status === 403 && !response.headers.has('WWW-Authenticate')) {
      return {status: 403, body: null, error: (await response.json()).error};
    }
    return {status: response.status, body: response.ok ? await response.json() : null};
  } catch {
    return {status: 0, body: null};
  }
}

async function poll() {
  try {
    if (last === null || !document.hidden) {
      // This poll may miss the result of an action that is answered while it is in flight.
      const covered = answered.length;
      const [{status, body: state, error}, {body: members}] =
        await Promise.all([load('live/state'), load('live/members')]);
      if (status === 401 || status === 403) {
        showRefused(status, error);
      } else if (state === null || members === null) {
        showUnreachable();
      } else {
        last = state;
        show(state, members);
        answered.splice(0, covered).forEach(resolve => resolve());
        if (state.self !== null) {
          showUpgrade((await load('live/upgrade')).body?.steps ?? []);
        }
      }
    }
  } finally {
    setTimeout(poll, POLL_MILLIS);
  }
}

poll();
