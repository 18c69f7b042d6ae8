// The tables of work items and, in the demo, of locks and queues, each by owner.
import {byId, count, element, empty, link, name, plural, setText, table, update} from './dom.js';

const none = text => element('span', 'owner none', text);

function owners(shares, otherwise) {
  const nodes = shares.map(share => share.count > 1 ? `${share.node}\u00a0(${count(share.count)}×)` : share.node);
  return nodes.length === 0 ? none(otherwise) : `${nodes.length === 1 ? 'Node' : 'Nodes'}\u00a0${nodes.join(', ')}`;
}

const locks = ({locks}) => locks.length === 0 ? empty('No lock is held or awaited.') : table(
    ['Name', 'Held by', 'Waiting'],
    locks.map(lock => [name(lock.name), owners(lock.holders, 'no holder'), owners(lock.waiters, 'none')]));

const queues = ({queues}) => queues.length === 0 ? empty('No queue has messages.') : table(
    ['Name', 'Ready', 'Delayed', 'Dead', 'Leased by'],
    queues.map(queue => [
      name(queue.name), count(queue.ready), count(queue.delayed), count(queue.dead), owners(queue.leased, 'none'),
    ]));

function items(group, owner, total, linked) {
  const chips = group.items.filter(item => item.owner === owner).map(item => element('li', 'chip', name(item.name)));
  if (total > chips.length || total === 0) {
    const rest = chips.length > 0 ? `and ${count(total - chips.length)} more` : plural(total, 'item');
    chips.push(element('li', 'more', linked && total > 0 ? link('work-items', group.name, rest) : rest));
  }
  return element('ul', 'chips', ...chips);
}

function groupRows(group, linked) {
  const rows = group.owned.map(share =>
      [element('span', 'owner', `Node ${share.node}`), items(group, share.node, share.count, linked)]);
  if (group.unowned > 0 || rows.length === 0) {
    rows.push([none('no owner'), items(group, null, group.unowned, linked)]);
  }
  return rows.map((cells, index) => [index === 0 ? name(group.name) : '', ...cells]);
}

const work = ({groups}, linked) => groups.length === 0 ? empty('No work group is in use.')
    : table(['Group', 'Owner', 'Items'], groups.flatMap(group => groupRows(group, linked)));

export function showRecipes({recipes, self}) {
  const stale = recipes !== null && !recipes.current;
  // A node that has just started and does not serve yet has not applied its log.
  const known = recipes !== null && (!stale || [recipes.locks, recipes.queues, recipes.groups].flat().length > 0);
  // A node's own page has tabs for locks and queues. The demo has none.
  byId('locks-panel').hidden = byId('queues-panel').hidden = self !== null;
  byId('work-search').hidden = self === null;
  const panels = [['work', 'groups', work], ...self === null ? [['locks', 'locks', locks], ['queues', 'queues', queues]] : []];
  for (const [id, field, build] of panels) {
    update(byId(id), known && recipes[field], () => [known ? build(recipes, self !== null) : empty('Not known yet.')]);
  }
  document.body.classList.toggle('old-owners', stale);
  setText(byId('recipes-hint'), [
    known && stale ? 'These are the last known owners. They may be out of date.' : '',
    recipes?.truncated ? 'Long lists show only their first names.' : '',
  ].join(' ').trim());
}
