// The operator's console: shows one page of the list that the address names, and sends actions.
import {clearResults, post, read, readList, report} from './actions.js';
import {button, closeDialogs} from './dialog.js';
import {byId, clock, count, element, exact, nodeTime, onPress, setText, table, update} from './dom.js';
import {entriesView} from './entries.js';
import {focusTitle, restoreFocus} from './focus.js';
import {recordsView} from './records.js';
import {authorization, signOut} from './token.js';
import {createViews} from './views.js';

const POLL_MILLIS = 2000;
const TYPING_MILLIS = 150;
const FILTER_LENGTH = 128;
const DATA = '#data?';
const FORBIDDEN = 403;
const RELATIVE = new Intl.RelativeTimeFormat('en');
const UNITS = [['day', 86400], ['hour', 3600], ['minute', 60]];

const views = {
  ...createViews({read, send: (action, parameters, description) => send(`console/${action}`, parameters, description), control}),
  data: recordsView,
  entries: entriesView({send: (path, description) => send(path, {}, description), control}),
};
let address = null;
let list = null;
let target = '';
// The cursor of each page up to the current one. The first has none.
let cursors = [null];
let nextCursor = null;
let denied = {};
let rows = new Map();
// Ends the latest request, so that a slow answer cannot replace a newer one.
let reading = new AbortController();
let timer;
// The node's time at which the list was read, or null if it has not been.
let readAt = null;
// Why the last read failed, and why the header says that none can succeed. Each is empty otherwise.
let readFailure = '';
let outage = '';

function send(path, parameters, description) {
  return post(path, parameters, description).finally(() => refreshIn(TYPING_MILLIS));
}

function control(label, action, handler, destroys) {
  const run = () => Promise.resolve(handler())
      .catch(failure => failure.reported || report('BAD', `Not done: ${label}. ${failure.message}`));
  const created = button(label, run, destroys ? 'danger' : '');
  created.dataset.operation = action;
  created.ariaDisabled = String(action in denied);
  created.title = denied[action] ?? '';
  return created;
}

function relative(iso) {
  const seconds = (Date.parse(iso) - nodeTime()) / 1000;
  const [unit, length] = UNITS.find(([, each]) => Math.abs(seconds) >= 2 * each) ?? ['second', 1];
  return RELATIVE.format(Math.trunc(seconds / length), unit);
}

/** Rows that have not changed stay in the document, which keeps the focus and a selection. */
function showRows(view, entries, subject) {
  const body = byId('console-list').querySelector('tbody');
  const old = rows;
  rows = new Map();
  for (const entry of entries) {
    // Shared holds can have one token.
    const id = rows.has(view.id(entry)) ? rows.size : view.id(entry);
    const row = old.get(id) ?? Object.assign(element('tr'), {tabIndex: -1});
    old.delete(id);
    rows.set(id, row);
    update(row, [entry, subject, denied], () => {
      const actions = element('div', 'actions', ...view.actions(entry, subject).filter(Boolean));
      const cells = [...view.cells(entry, subject), actions].map(cell => element('td', '', ...[cell].flat()));
      // A narrow window shows these instead of the heading row.
      view.headings.forEach((heading, i) => cells[i].dataset.heading = heading);
      return cells;
    });
  }
  old.forEach(row => row.remove());
  [...rows.values()].forEach((row, i) => body.children[i] === row || body.insertBefore(row, body.children[i] ?? null));
  body.querySelectorAll('time').forEach(time => setText(time, relative(time.dateTime)));
}

function showDenial(text) {
  byId('console-denied').hidden = text === '';
  byId('console-denied').lastElementChild.hidden = !authorization().Authorization;
  setText(byId('console-denied').firstElementChild, text);
}

/** Removes all that the last list has shown. */
function clear(emptyText) {
  rows.clear();
  byId('console-list').querySelector('tbody')?.replaceChildren();
  ['tools', 'gauges'].forEach(part => update(byId(`console-${part}`), null, () => []));
  readAt = null;
  readFailure = '';
  showDenial('');
  setText(byId('console-range'), '');
  setText(byId('console-empty'), emptyText);
  byId('previous').ariaDisabled = byId('next').ariaDisabled = 'true';
}

function showPage(page) {
  const view = views[list];
  readAt = nodeTime();
  // Deleting a setting needs the same right as changing it.
  denied = {...page.denied, ...page.denied.set && {delete: page.denied.set}};
  nextCursor = page.cursor;
  const subject = page.subject ?? target;
  showRows(view, page.entries, subject);
  update(byId('console-gauges'), [address, page.budget, page.entries.map(view.id)],
      () => view.gauges?.(page.budget, page.entries) ?? []);
  update(byId('console-tools'), [address, subject, page.entries.map(view.id), denied],
      () => view.tools?.(subject, page.entries) ?? []);
  const reasons = new Set([...byId('console').querySelectorAll('[data-operation]')].map(each => each.title));
  reasons.delete('');
  showDenial(page.denial ?? (reasons.size === 0 ? '' : `Some actions are disabled. ${[...reasons].join(' ')}`));
  setText(byId('console-empty'),
      page.entries.length > 0 ? '' : page.emptyText ?? (byId('filter').value ? 'Nothing matches.' : 'There are none.'));
  byId('filter').placeholder = page.searchHint ?? `Filter by ${view.filter}`;
  const shown = page.entries.length;
  const range = page.total === undefined ? `${shown} ${shown === 1 ? 'entry' : 'entries'}`
    : `${shown} of ${count(page.total)} ${view.noun ?? 'entries'}`;
  setText(byId('console-range'), `Page ${cursors.length} · ${range}`);
  byId('previous').ariaDisabled = String(cursors.length === 1);
  byId('next').ariaDisabled = String(nextCursor === null);
  restoreFocus();
}

function showAge() {
  const reason = outage || readFailure;
  const age = readAt === null ? 'The list cannot be loaded.' : `The list is old: it shows the state of ${clock(readAt)}.`;
  setText(byId('console-problem'), reason && `${age} ${reason}`);
  byId('console').classList.toggle('stale', reason !== '');
}

async function readPage(view, signal) {
  const parameters = {name: target, filter: byId('filter').value, after: cursors.at(-1)};
  if (view.load) {
    return view.load(parameters, signal);
  }
  const [page, budget] = await Promise.all([
    readList(view.source ?? list, {...parameters, after: parameters.after ?? ''}, signal),
    view.gauges && readList('budget', {}, signal),
  ]);
  return {...page, budget};
}

async function refresh(signal) {
  const page = await readPage(views[list], signal).catch(failure => ({failure}));
  if (signal.aborted) {
    return;
  }
  refreshIn(POLL_MILLIS);
  readFailure = page.failure?.message ?? '';
  if (page.failure?.status === FORBIDDEN) {
    // The token may have lost its right while a value was open.
    closeDialogs();
    clear('');
    showDenial(`This list is not shown. ${page.failure.message}`);
  } else if (page.entries?.length === 0 && cursors.length > 1) {
    turnTo(cursors.slice(0, -1));
  } else if (!page.failure) {
    showPage(page);
  }
  showAge();
}

function refreshIn(millis) {
  reading.abort();
  reading = new AbortController();
  clearTimeout(timer);
  if (list !== null) {
    timer = setTimeout(() => document.hidden ? refreshIn(POLL_MILLIS) : refresh(reading.signal), millis);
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
    tab.ariaCurrent = tab.hash.replace('?', '') === `#${view ? view.tab ?? list : 'cluster'}` ? 'page' : null;
  }
  byId('console').hidden = !view;
  clear('Loading…');
  clearResults();
  if (view) {
    byId('console-title').replaceChildren(view.title, exact(target));
    byId('console-list').replaceChildren(table([...view.headings, ''], []));
    Object.assign(byId('filter'),
        {value: '', hidden: !view.filter, placeholder: `Filter by ${view.filter}`, maxLength: view.filterLength ?? FILTER_LENGTH});
    focusTitle();
  }
  turnTo([null]);
}

/**
 * Shows the tabs if the console is available, or only Data for a token that has no other rights. problem says why the node serves no
 * list. Returns whether a list is open.
 */
export function showConsole(available, problem = '', onlyData = false) {
  const wanted = !available ? '' : onlyData && !location.hash.startsWith('#entries?') ? DATA : location.hash;
  [...byId('tabs').children].forEach(tab => tab.hidden = onlyData && tab.hash !== DATA);
  if (wanted !== address) {
    address = wanted;
    open();
  }
  if (outage && !problem) {
    // The list stays old until it has been read again.
    readFailure = 'Loading it again.';
    refreshIn(0);
  }
  outage = problem;
  showAge();
  byId('tabs').hidden = !available;
  return list !== null;
}

byId('filter').oninput = () => turnTo([null], TYPING_MILLIS);
onPress(byId('previous'), () => turnTo(cursors.slice(0, -1)));
onPress(byId('next'), () => turnTo([...cursors, nextCursor]));
onPress(byId('console-denied').lastElementChild, signOut);
