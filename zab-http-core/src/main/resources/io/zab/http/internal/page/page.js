// Polls the server for the state of the cluster and shows it. A node and the demo serve the same page.
import {noteOutage} from './actions.js';
import {byId, clock, setNodeTime, setText} from './dom.js';
import {showCharts} from './charts.js';
import {showConsole} from './console.js';
import {closeDialogs} from './dialog.js';
import {showFailover} from './failover.js';
import {showMembers, showUpgrade} from './members.js';
import {showNodes} from './nodes.js';
import {showRecipes} from './recipes.js';
import {authorization, showSignIn} from './token.js';
import {showZookeeper} from './zookeeper.js';

const POLL_MILLIS = 250;
const ONLY_DATA_POLL_MILLIS = 2000;
const POLL_TIMEOUT_MILLIS = 4000;
const ACTION_TIMEOUT_MILLIS = 30000;
const ERROR_MILLIS = 10000;
const NO_QUORUM = 'No quorum:';
const STARTING = 'Try again later: ';

const main = document.querySelector('main');
// One callback for each action that has been answered, but whose result the page does not show yet.
const answered = [];
// The last state and members that the server has sent, and whether it answered the last poll.
let last = null;
let reachable = false;
// Whether the token has only rights for records, so that it may not read the state.
let onlyData = false;
let errorTimer;

function showSummary({tone, title, detail}) {
  const summary = byId('summary');
  summary.dataset.tone = tone;
  setText(summary.firstElementChild, title);
  setText(summary.lastElementChild, detail);
}

function showSubject({self, cluster}) {
  const subject = self === null ? 'live demo' : `node ${self} of cluster ${cluster}`;
  document.title = `zab ${subject}`;
  setText(byId('subject'), subject);
}

/** Shows the last state in the tab that the address names. */
function show() {
  const {state, members} = last;
  const summary = reachable ? state.summary : {
    tone: 'BAD',
    title: state.self === null ? 'Demo unreachable' : 'Node unreachable',
    detail: `The page shows the state of ${clock(state.now)} and keeps trying.`,
  };
  showSubject(state);
  showSignIn(null);
  showSummary(summary);
  // Only a node that runs the recipes has the console's routes.
  main.hidden = showConsole(state.self !== null && !state.zookeeper,
      !reachable ? 'The node is unreachable.' : summary.title === NO_QUORUM ? 'The node has no quorum.' : '');
  main.classList.toggle('stale', !reachable);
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

function showUnreachable(error) {
  reachable = false;
  if (last !== null) {
    show();
  }
  if (error?.startsWith(STARTING)) {
    showSummary({tone: 'WAITING', title: 'Starting', detail: `${error.slice(STARTING.length)}.`});
  } else if (last === null) {
    showSummary({tone: 'BAD', title: error ? 'Not available' : 'Server unreachable', detail: error ?? 'Trying again.'});
  }
}

function showOnlyData() {
  last = null;
  onlyData = true;
  main.hidden = true;
  showSignIn(null);
  showSummary({tone: 'GOOD', title: 'Signed in', detail: 'The other tabs need the right read.'});
  showConsole(true, '', true);
}

function showRefused(status, error) {
  last = null;
  onlyData = false;
  main.hidden = true;
  closeDialogs();
  showConsole(false);
  showSummary({tone: 'WARNING', title: error ? 'Access denied' : 'Token needed', detail: error ?? ''});
  showSignIn(error ? null : status);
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

/** Returns the status, which is 0 without a response, the body of a successful one, and an error that no token cures. */
async function load(path) {
  try {
    const response = await fetch(path, {headers: authorization(), signal: AbortSignal.timeout(POLL_TIMEOUT_MILLIS)});
    if (response.ok) {
      return {status: response.status, body: await response.json()};
    }
    const refusal = response.headers.has('WWW-Authenticate') ? null : await response.json().catch(() => null);
    return {status: response.status, body: null, error: typeof refusal?.error === 'string' ? refusal.error : undefined};
  } catch {
    return {status: 0, body: null};
  }
}

/** Returns why the node cannot finish an action, or empty text. */
function outageOf(status, state) {
  return status === 0 ? 'The node has stopped answering'
    : state?.summary.title === NO_QUORUM ? `${NO_QUORUM} ${state.summary.detail.split('. ')[0]}` : '';
}

async function poll() {
  try {
    if (last === null || !document.hidden) {
      // This poll may miss the result of an action that is answered while it is in flight.
      const covered = answered.length;
      const sent = authorization().Authorization;
      const began = performance.now();
      const [{status, body: state, error}, {body: members}] =
        await Promise.all([load('live/state'), load('live/members')]);
      noteOutage(outageOf(status, state), began);
      if (status === 401 || status === 403) {
        const records = status === 403 && !error ? await load('records') : null;
        // The refusal of an earlier token says nothing about one that was entered meanwhile.
        if (sent !== authorization().Authorization) {
          return;
        }
        if (records?.body) {
          showOnlyData();
        } else if (records?.status === 0 || records?.status >= 500) {
          showUnreachable(records.error);
        } else {
          showRefused(status, error);
        }
      } else if (state === null || members === null) {
        showUnreachable(error);
      } else {
        last = {state, members};
        reachable = true;
        onlyData = false;
        setNodeTime(state.now);
        show();
        answered.splice(0, covered).forEach(resolve => resolve());
        if (state.self !== null) {
          showUpgrade((await load('live/upgrade')).body?.steps ?? []);
        }
      }
    }
  } finally {
    setTimeout(poll, onlyData ? ONLY_DATA_POLL_MILLIS : POLL_MILLIS);
  }
}

addEventListener('hashchange', () => onlyData ? showConsole(true, '', true) : last !== null && show());
poll();
