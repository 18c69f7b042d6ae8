// Keeps the keyboard's focus visible and in place, while the console's rows change, move and disappear.
import {byId} from './dom.js';

const CONTROLS = 'button, a';

const pager = document.querySelector('.pager');
// Where the focus last was in the console, or null if the operator has moved it elsewhere.
let place = null;

const labelOf = control => control.dataset.operation ?? control.href;

const controlsOf = group => [...group?.querySelectorAll(CONTROLS) ?? []];

function remember({type, target}) {
  if (target.closest('dialog')) {
    return;
  }
  const group = type === 'focusin' && target.closest('#console tr, #console-tools');
  place = !group ? null : {
    group,
    row: group.sectionRowIndex,
    label: labelOf(target),
    index: controlsOf(group).indexOf(target),
    visible: target.matches(':focus-visible'),
  };
}

/** If the focused control has gone, focuses its successor: in its own row, or else in the row that took its place. */
export function restoreFocus() {
  if (place === null || document.activeElement !== document.body || document.querySelector('dialog[open]')) {
    return;
  }
  const rows = byId('console-list').querySelector('tbody').rows;
  const group = place.group.isConnected ? place.group : rows[Math.min(place.row, rows.length - 1)];
  const controls = controlsOf(group);
  const next = controls.find(each => labelOf(each) === place.label) ?? controls[place.index] ?? controls.at(-1);
  // The operator may have scrolled away, so only a keyboard's focus that has moved is scrolled into view.
  const preventScroll = !place.visible || (next !== undefined && group.sectionRowIndex === place.row);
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
