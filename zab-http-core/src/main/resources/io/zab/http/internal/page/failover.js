// The last failover: one lane per node, divided into phases, and the list of all steps.
import {byId, clock, duration, element, empty, setText, update} from './dom.js';

const PHASES = {
  down: 'Down',
  start: 'Starting',
  detection: 'Detecting the failure',
  transfer: 'Handing over',
  election: 'Election',
  sync: 'New epoch and synchronisation',
  serving: 'Serving',
};

/** The phase that a step begins. The other steps continue the current phase. */
const BEGINS = {
  KILLED: 'down',
  PAUSED: 'down',
  SHUT_DOWN: 'transfer',
  ENDED: 'down',
  STARTED: 'start',
  HANDING_OVER: 'transfer',
  LOOKING: 'election',
  ELECTED: 'sync',
  EPOCH_CHOSEN: 'sync',
  FOLLOWING: 'sync',
  READY: 'serving',
};

/** Returns the phase of a node before its first step. */
function initialPhase(own, origin) {
  if (own[0]?.kind === 'STARTED') {
    return 'down';
  }
  return {down: 'detection', transfer: 'serving'}[BEGINS[origin.kind]];
}

function phasesOf(node, failover, end) {
  const own = failover.steps.filter(step => step.node === node && step.kind in BEGINS);
  const initial = node === failover.steps[0].node ? undefined : initialPhase(own, failover.steps[0]);
  const phases = initial ? [{phase: initial, from: 0}] : [];
  let leaving = false;
  for (const step of own) {
    // A node that shuts down briefly looks for its successor. That is part of its transfer.
    leaving = step.kind === 'SHUT_DOWN' || (leaving && step.kind !== 'ENDED');
    const phase = leaving ? 'transfer' : BEGINS[step.kind];
    if (phases.at(-1)?.phase !== phase) {
      phases.push({phase, from: step.millis});
    }
  }
  return phases.map((each, index) => ({...each, to: phases[index + 1]?.from ?? end}));
}

function bar({phase, from, to}, end) {
  const open = to === end;
  const created = element('span', `bar ${phase}`, element('span', '', open ? '' : duration(to - from)));
  created.style.left = `${100 * from / end}%`;
  created.style.width = `${100 * (to - from) / end}%`;
  created.title = open ? PHASES[phase] : `${PHASES[phase]}: ${duration(to - from)}`;
  return created;
}

function axis(end) {
  const magnitude = 10 ** Math.floor(Math.log10(end / 6));
  const distance = [1, 2, 5, 10].map(factor => factor * magnitude).find(each => end / each <= 6);
  const track = element('div', 'axis');
  for (let at = 0; at < end * 0.88; at += distance) {
    const tick = element('span', '', duration(at));
    tick.style.left = `${100 * at / end}%`;
    track.append(tick);
  }
  return track;
}

function lanes(failover) {
  const end = Math.max(1, failover.steps.at(-1).millis * 1.1);
  const nodes = [...new Set(failover.steps.map(step => step.node))].sort((a, b) => a - b);
  const phases = nodes.map(node => phasesOf(node, failover, end));
  const grid = element('div', 'lanes',
      ...nodes.flatMap((node, index) => [
        element('span', '', `Node ${node}`),
        element('div', 'track', ...phases[index].map(phase => bar(phase, end))),
      ]),
      element('span', ''), axis(end));
  const legend = element('p', 'legend', ...Object.entries(PHASES)
      .filter(([phase]) => phases.flat().some(each => each.phase === phase))
      .map(([phase, label]) => element('span', `key ${phase}`, label)));
  // The list of steps has the same content as text.
  grid.ariaHidden = legend.ariaHidden = 'true';
  return [grid, legend];
}

function summary(failover, self) {
  const time = element('b', '', duration(failover.millis));
  const [began, ended] = [clock(failover.at), clock(failover.at + failover.millis)];
  const leader = `Node ${failover.leader} took over in epoch ${failover.epoch}`;
  return self === null
      ? [`It began at ${began}. ${leader} at ${ended}. The failover took `, time, '.']
      : [`This node stopped serving at ${began}, and served again at ${ended}, after `, time,
        `. ${leader}. This node knows only its own steps.`];
}

export function showFailover({failover, self}) {
  const steps = byId('steps');
  steps.hidden = failover === null;
  update(byId('failover-summary'), failover, () => failover === null ? [] : summary(failover, self));
  update(byId('timeline'), [failover, self], () => failover !== null ? lanes(failover) : [empty(self === null
      ? 'No failover yet. Kill, pause or restart the leader to see one.'
      : 'This node has seen no failover since it started.')]);
  if (failover !== null) {
    setText(steps.firstElementChild, `All ${failover.steps.length} steps`);
    update(steps.lastElementChild, failover, () => failover.steps.map(step =>
        element('li', '', element('span', '', `+${duration(step.millis)}`), ` Node ${step.node} ${step.text}`)));
  }
}
