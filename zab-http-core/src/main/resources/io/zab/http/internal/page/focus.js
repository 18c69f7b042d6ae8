// Keeps the keyboard's focus visible and in place, while the console's rows change, move and disappear. The focus never
// moves to another operation or another entry's button, because Space, which scrolls the page, would press it.
import {byId} from './dom.js';

const CONTROLS = 'button, a';

const pager = document.querySelector('.pager');
// Where the focus last was in the console, or null if the operator has moved it elsewhere.
let place = null;

const labelOf = control => control.href ?? control.textContent;

const controlsOf = group => [...group?.querySelectorAll(CONTROLS) ?? []];

function remember({type, target}) {
  if (target.closest('dialog')) {
    return;
  }
  const group = type === 'focusin' && target.closest('#console tr, #console-tools');
  place = !group ? null : {
    group,
    row: group.sectionRowIndex,
    label: target === group ? null : labelOf(target),
    visible: target.matches(':focus-visible'),
  };
}

export function focusTitle() {
  place = null;
  byId('console-title').focus({preventScroll: true});
}

/** If the focused control has gone, focuses its replacement, or else its row, or else the row that took its place. */
export function restoreFocus() {
  if (place === null || document.activeElement !== document.body || document.querySelector('dialog[open]')) {
    return;
  }
  const {group, row, label, visible} = place;
  const rows = byId('console-list').querySelector('tbody').rows;
  const next = group.isConnected
    ? controlsOf(group).find(each => labelOf(each) === label) ?? group.closest('tr')
    : rows[Math.min(row, rows.length - 1)];
  // The operator may have scrolled away, so only a keyboard's focus that has moved is scrolled into view.
  const preventScroll = !visible || (Boolean(next) && next.closest('tr')?.sectionRowIndex === row);
  (next ?? byId('console-title')).focus({preventScroll});
}

addEventListener('focusin', remember);
addEventListener('pointerdown', remember);
addEventListener('close', restoreFocus, {capture: true});

// The pager stays at the window's edge, and grows with the results.
new ResizeObserver(() => {
  document.documentElement.style.scrollPaddingBottom = `${pager.offsetHeight + 12}px`;
  document.querySelector('#console-list :focus-visible')?.scrollIntoView({block: 'nearest'});
}).observe(pager);
