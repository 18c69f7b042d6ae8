// The operator's console: shows one page of the list that the address names, and sends actions.
import {button} from './dialog.js';
import {byId, count, element, name, onPress, setText, table, update} from './dom.js';
import {authorization, setToken} from './token.js';
import {createViews} from './views.js';

const POLL_MILLIS = 2000;
const TYPING_MILLIS = 150;
const READ_MILLIS = 5000;
const ACTION_MILLIS = 60000;
const RELATIVE = new Intl.RelativeTimeFormat('en');
const UNITS = [['day', 86400], ['hour', 3600], ['minute', 60]];

const views = createViews({read, send, control});
let address = null;
let list = null;
let target = '';
// The cursor of each page up to the current one.
let cursors = [''];
let nextCursor = null;
let denied = {};
let rows = new Map();
// Identifies the latest request, so that a slow answer cannot replace a newer one.
let generation = 0;
let timer;

async function request(method, path, parameters, timeout, body) {
  const query = Object.entries({...parameters, timeout}).map(([key, value]) => `${key}=${encodeURIComponent(value)}`);
  const unknown = method === 'GET' ? '' : ' The action may still take effect.';
  const options = {method, body, headers: authorization(), signal: AbortSignal.timeout(timeout + READ_MILLIS)};
  let response, answer;
  try {
    response = await fetch(`console/${path}?${query.join('&')}`, options);
    answer = await response.json();
  } catch {
    throw new Error(`The node did not answer.${unknown}`);
  }
  if (!response.ok) {
    const failure = new Error(`${answer.error}.${answer.outcome === 'unknown' ? unknown : ''}`);
    throw Object.assign(failure, {status: response.status});
  }
  return answer;
}

function read(path, parameters) {
  return request('GET', path, parameters, READ_MILLIS);
}

function report(tone, ...text) {
  byId('console-result').dataset.tone = tone;
  byId('console-result').replaceChildren(...text);
}

async function send(action, parameters, body) {
  report('');
  try {
    const answer = await request('POST', action, parameters, ACTION_MILLIS, body);
    if (answer.warning) {
      report('WARNING', 'Saved ', name(parameters.name), `. ${answer.warning}.`);
    } else if ('count' in answer) {
      report('GOOD', `Done: ${action === 'redrive-all' ? 'redrove' : 'deleted'} ${count(answer.count)}`);
    } else {
      report('GOOD', `Done: ${action} `, name(parameters.name));
    }
  } catch (failure) {
    // Its dialog may have been closed meanwhile.
    report('BAD', failure.message);
    throw failure;
  } finally {
    refreshIn(TYPING_MILLIS);
  }
}

function control(label, action, handler, destroys) {
  const run = () => Promise.resolve(handler()).catch(failure => report('BAD', failure.message));
  const created = button(label, run, destroys ? 'danger' : '');
  created.dataset.operation = action;
  created.ariaDisabled = String(action in denied);
  created.title = denied[action] ?? '';
  return created;
}

function relative(iso) {
  const seconds = (Date.parse(iso) - Date.now()) / 1000;
  const [unit, length] = UNITS.find(([, each]) => Math.abs(seconds) >= 2 * each) ?? ['second', 1];
  return RELATIVE.format(Math.trunc(seconds / length), unit);
}

/** Rows that have not changed stay in the document, which keeps the focus and a selection. */
function showRows(view, entries) {
  const body = byId('console-list').querySelector('tbody');
  const old = rows;
  rows = new Map();
  for (const entry of entries) {
    // Shared holds can have one token.
    const id = rows.has(view.id(entry)) ? rows.size : view.id(entry);
    const row = old.get(id) ?? element('tr');
    const focused = row.contains(document.activeElement) && document.activeElement.dataset.operation;
    old.delete(id);
    rows.set(id, row);
    update(row, [entry, denied], () => {
      const actions = element('div', 'actions', ...view.actions(entry, target).filter(Boolean));
      const cells = [...view.cells(entry), actions].map(cell => element('td', '', ...[cell].flat()));
      // A narrow window shows these instead of the heading row.
      view.headings.forEach((heading, i) => cells[i].dataset.heading = heading);
      return cells;
    });
    row.querySelector(`[data-operation=${focused}]`)?.focus({preventScroll: true});
  }
  old.forEach(row => row.remove());
  [...rows.values()].forEach((row, i) => body.children[i] === row || body.insertBefore(row, body.children[i] ?? null));
  body.querySelectorAll('time').forEach(time => setText(time, relative(time.dateTime)));
}

function showPage(page) {
  const view = views[list];
  denied = page.denied;
  nextCursor = page.cursor;
  showRows(view, page.entries);
  update(byId('console-gauges'), [address, page.budget, page.entries.map(view.id)],
      () => view.gauges?.(page.budget, page.entries) ?? []);
  update(byId('console-tools'), [address, page.entries.map(view.id), denied],
      () => view.tools?.(target, page.entries) ?? []);
  const reasons = new Set([...byId('console').querySelectorAll('[data-operation]')].map(each => each.title));
  reasons.delete('');
  byId('console-denied').hidden = reasons.size === 0;
  byId('console-denied').lastElementChild.hidden = !authorization().Authorization;
  setText(byId('console-denied').firstElementChild, `Some actions are disabled. ${[...reasons].join(' ')}`);
  setText(byId('console-empty'), page.total > 0 ? '' : byId('filter').value ? 'Nothing matches.' : 'There are none.');
  setText(byId('console-range'), `Page ${cursors.length} · ${page.entries.length} of ${count(page.total)} entries`);
  byId('previous').ariaDisabled = String(cursors.length === 1);
  byId('next').ariaDisabled = String(nextCursor === null);
}

async function readPage(view) {
  const parameters = {name: target, filter: byId('filter').value, after: cursors.at(-1)};
  const [page, budget] = await Promise.all([read(view.source ?? list, parameters), view.gauges && read('budget', {})]);
  return {...page, budget};
}

async function refresh(mine) {
  const page = await readPage(views[list]).catch(failure => ({failure}));
  if (mine !== generation) {
    return;
  }
  refreshIn(POLL_MILLIS);
  setText(byId('console-problem'), page.failure ? `The list is not up to date. ${page.failure.message}` : '');
  if (page.entries?.length === 0 && cursors.length > 1) {
    turnTo(cursors.slice(0, -1));
  } else if (!page.failure) {
    showPage(page);
  }
}

function refreshIn(millis) {
  const mine = ++generation;
  clearTimeout(timer);
  if (list !== null) {
    timer = setTimeout(() => document.hidden ? refreshIn(POLL_MILLIS) : refresh(mine), millis);
  }
}

function turnTo(pages, delay = 0) {
  cursors = pages;
  byId('previous').ariaDisabled = byId('next').ariaDisabled = 'true';
  refreshIn(delay);
}

function open() {
  const [named, encoded = ''] = address.slice(1).split('?');
  list = Object.hasOwn(views, named) ? named : null;
  target = new URLSearchParams(`name=${encoded}`).get('name');
  const view = views[list];
  for (const tab of byId('tabs').children) {
    tab.ariaCurrent = tab.hash === (view ? `#${view.tab ?? list}?` : '#cluster') ? 'page' : null;
  }
  if (view) {
    rows.clear();
    byId('console-title').replaceChildren(view.title, name(target));
    byId('console-list').replaceChildren(table([...view.headings, ''], []));
    ['tools', 'gauges'].forEach(part => update(byId(`console-${part}`), null, () => []));
    ['result', 'problem', 'range'].forEach(part => setText(byId(`console-${part}`), ''));
    setText(byId('console-empty'), 'Loading…');
    Object.assign(byId('filter'), {value: '', hidden: !view.filter, placeholder: `Filter by ${view.filter}`});
  }
  turnTo(['']);
}

/** Shows the tabs if the console is available. Returns whether one of its lists is open. */
export function showConsole(available) {
  const wanted = available ? location.hash : '';
  if (wanted !== address) {
    address = wanted;
    open();
  }
  byId('tabs').hidden = !available;
  byId('console').hidden = list === null;
  return list !== null;
}

addEventListener('hashchange', () => {
  if (!byId('tabs').hidden) {
    document.querySelector('main').hidden = showConsole(true);
  }
});
byId('filter').oninput = () => turnTo([''], TYPING_MILLIS);
onPress(byId('previous'), () => turnTo(cursors.slice(0, -1)));
onPress(byId('next'), () => turnTo([...cursors, nextCursor]));
onPress(byId('console-denied').lastElementChild, () => setToken(''));
