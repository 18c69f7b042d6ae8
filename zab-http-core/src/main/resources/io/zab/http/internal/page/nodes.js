// One card per node. The cards and their buttons are updated in place, so that the keyboard focus stays.
import {byId, count, element, lagText, name, onPress, setText, update} from './dom.js';
import {partOf} from './members.js';

const CHIPS_MAX = 8;
const CONDITIONS = {
  LEADING: 'Leader',
  FOLLOWING: 'Follower',
  LOOKING: 'Looking',
  STOPPED: 'Stopped',
  CONNECTED: 'Connected',
  UNREACHABLE: 'Unreachable',
  STARTING: 'Starting',
  RESTARTING: 'Restarting',
  PAUSED: 'Paused',
  KILLED: 'Killed',
};
const ACTIONS = {
  kill: ['Kill', 'End the process with SIGKILL'],
  pause: ['Pause', 'Freeze the process with SIGSTOP, like a long garbage collection'],
  resume: ['Resume', 'Let the process continue'],
  restart: ['Restart', 'Shut the node down gracefully if it runs, and start it again'],
  promote: ['Make voter', 'Add the node to the voters'],
  demote: ['Make observer', 'Remove the node from the voters'],
  stop: ['Stop', 'Shut the observer down and take it off the page'],
};
const PARTS = {voter: 'Voter', observer: 'Observer', joining: 'Joining', leaving: 'Leaving'};

const cards = new Map();

function createButton(node, act) {
  const button = element('button', '');
  button.type = 'button';
  onPress(button, () => act(node, button.dataset.action));
  return button;
}

function createCard(node, state, act) {
  const card = {
    title: element('h3', ''),
    role: element('span', 'role'),
    epoch: element('dd', 'epoch'),
    lag: element('dd', 'lag'),
    part: element('dd', 'part'),
    note: element('p', 'note'),
    owned: element('ul', 'chips'),
    buttons: state.self === null ? [0, 1, 2, 3, 4].map(() => createButton(node.id, act)) : [],
    chips: null,
  };
  card.title.append(`Node ${node.id}`);
  if (node.id === state.self) {
    card.title.append(' ', element('small', '', 'this node'));
  }
  if (node.url !== null) {
    const link = element('a', '', 'own page');
    link.href = node.url;
    link.ariaLabel = `Own page of node ${node.id}`;
    card.title.append(' ', link);
  }
  card.owned.ariaLabel = `Owned by node ${node.id}`;
  const fact = (label, value) => element('div', '', element('dt', '', label), value);
  card.root = element('li', 'panel node',
      element('div', 'heading', card.title, card.role),
      element('dl', '', fact('Member', card.part), fact('Epoch', card.epoch), fact('Lag', card.lag)),
      // The buttons come before everything of changing height, so that they do not move under the pointer.
      element('div', 'buttons', ...card.buttons),
      card.note,
      card.owned);
  card.root.id = `node-${node.id}`;
  card.lag.title = 'Committed log records that the node has yet to store or apply';
  return card;
}

/** Lists the locks and work items of a node. */
function ownedBy(id, recipes) {
  if (recipes === null) {
    return [];
  }
  const locks = recipes.locks.filter(lock => lock.holders.some(holder => holder.node === id))
      .map(lock => ({kind: 'lock', group: '', name: lock.name}));
  const items = recipes.groups.flatMap(group => group.items.filter(item => item.owner === id)
      .map(item => ({kind: 'item', group: group.name, name: item.name})));
  return [...locks, ...items];
}

function showOwned(card, owned) {
  update(card.owned, owned, () => {
    const before = card.chips;
    card.chips = new Set(owned.map(each => JSON.stringify(each)));
    const chips = owned.slice(0, CHIPS_MAX).map(each => {
      const chip = element('li', `chip ${each.kind}`, name(each.name));
      if (each.kind === 'lock') {
        chip.prepend(element('b', '', 'lock '));
      }
      chip.title = each.kind === 'lock' ? `Lock ${each.name}` : `Work item ${each.name} of ${each.group}`;
      chip.classList.toggle('arrived', before !== null && !before.has(JSON.stringify(each)));
      return chip;
    });
    return owned.length > CHIPS_MAX ? [...chips, element('li', 'more', 'and more')] : chips;
  });
}

function showButtons(card, node, part) {
  const actions = ['kill', node.actions.includes('resume') ? 'resume' : 'pause', 'restart',
    part === 'observer' ? 'promote' : 'demote', 'stop'];
  card.buttons.forEach((button, index) => {
    const action = actions[index];
    const [label, help] = ACTIONS[action];
    setText(button, label);
    button.dataset.action = action;
    button.title = help;
    button.ariaLabel = label.replace(/^\w+/, verb => `${verb} node ${node.id}`);
    // A button with the disabled attribute would lose the focus.
    button.ariaDisabled = String(!node.actions.includes(action));
  });
}

function showFact(target, text) {
  setText(target, text ?? 'unknown');
  target.classList.toggle('unknown', text === null);
}

export function showNodes(state, members, act) {
  setText(byId('nodes-hint'), state.self === null
      ? 'Each node is a real process. Kill or pause the leader, and watch the election and the work moving.'
      : `As node ${state.self} sees them.`);
  update(byId('nodes'), [state.self, state.nodes.map(node => [node.id, node.url])], () => {
    cards.clear();
    state.nodes.forEach(node => cards.set(node.id, createCard(node, state, act)));
    return [...cards.values()].map(card => card.root);
  });
  for (const node of state.nodes) {
    const card = cards.get(node.id);
    card.root.dataset.condition = node.condition;
    setText(card.role, CONDITIONS[node.condition]);
    showFact(card.epoch, node.epoch === null ? null : node.epoch === 0 ? 'none' : count(node.epoch));
    showFact(card.lag, node.lag && lagText(node.lag));
    const part = partOf(node.id, members);
    card.root.dataset.part = part;
    setText(card.part, PARTS[part]);
    setText(card.note, node.note);
    showOwned(card, ownedBy(node.id, state.recipes));
    showButtons(card, node, part);
  }
}
