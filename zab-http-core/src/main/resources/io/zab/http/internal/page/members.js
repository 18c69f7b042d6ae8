// The voters, a change in progress, and the observers. Observers get a chip each, because there may be over a hundred.
import {post} from './actions.js';
import {showDialog} from './dialog.js';
import {byId, element, lagText, onPress, plural, setText, update} from './dom.js';

const FINISH_MILLIS = 15000;

/** Returns whether a node is a voter or an observer, or is joining or leaving the voters. */
export function partOf(id, {voters, pendingVoters}) {
  if (pendingVoters.length > 0 && voters.includes(id) !== pendingVoters.includes(id)) {
    return voters.includes(id) ? 'leaving' : 'joining';
  }
  return voters.includes(id) ? 'voter' : 'observer';
}

function describeVoters({voters, pendingVoters}) {
  const list = ids => element('b', '', ids.join(', '));
  if (pendingVoters.length > 0) {
    return ['The voters are changing from ', list(voters), ' to ', list(pendingVoters), '. A write needs a majority of both.'];
  }
  return [voters.length === 1 ? 'Voter ' : 'Voters ', list(voters), `. A quorum needs ${Math.floor(voters.length / 2) + 1}.`];
}

function describeObservers({self}, members) {
  if (members.level === 1) {
    return 'Observers and voter changes need zab.dynamic-membership=true (--dynamic) on every voter.';
  }
  if (self !== null && partOf(self, members) === 'observer') {
    return 'This node is an observer. Only a voter\'s page lists all observers.';
  }
  const known = members.observers.length;
  return known === 0 ? 'No observers.' : `${plural(known, 'observer')}. Observers do not vote.`;
}

function chip({id, lag}, self) {
  const created = element('li', 'chip', `Node ${id}`);
  if (id === self) {
    created.append(' ', element('small', '', 'this node'));
  } else if (lag !== null) {
    created.append(' ', element('small', '', `lag ${lagText(lag)}`));
  }
  return created;
}

export function showUpgrade(steps) {
  byId('upgrade').hidden = steps.length === 0;
  update(byId('upgrade-steps'), steps, () => steps.map(step => element('li', '', step)));
  onPress(byId('finish-upgrade'), () => showDialog(['Finish the upgrade?'],
      [element('p', '', 'This cannot be undone. Nodes and services of the earlier release will no longer start.')],
      {verb: 'Finish', destroys: true, action: () => post('upgrade/finish', {}, {what: ['finish the upgrade'], timeout: FINISH_MILLIS})}));
}

export function showMembers(state, members, act) {
  update(byId('voters'), [members.voters, members.pendingVoters], () => describeVoters(members));
  setText(byId('cluster-id'), members.clusterId ? `Cluster id ${members.clusterId}` : '');
  setText(byId('observers-hint'), describeObservers(state, members));
  update(byId('observers'), members.observers, () => members.observers.map(each => chip(each, state.self)));
  const add = byId('add-observer');
  add.hidden = state.self !== null;
  add.ariaDisabled = String(members.spare === null);
  onPress(add, () => act(members.spare, 'start'));
}
