// Helpers for building the page. Strings always become text nodes, so names are never parsed as markup.

export const byId = id => document.getElementById(id);

export function element(tag, className, ...children) {
  const created = document.createElement(tag);
  if (className) {
    created.className = className;
  }
  created.append(...children);
  return created;
}

/** A node can be in only one place, so text that is shown more than once needs copies. */
export const copies = parts => parts.map(part => part.cloneNode?.(true) ?? part);

export function table(headings, rows) {
  const row = (tag, cells) => element('tr', '', ...cells.map(cell => element(tag, '', ...[cell].flat())));
  return element('table', '',
      element('thead', '', row('th', headings)),
      element('tbody', '', ...rows.map(cells => row('td', cells))));
}

/** Changes the text only if it differs, which keeps a selection and does not repeat a screen reader's announcement. */
export function setText(target, text) {
  if (target.textContent !== text) {
    target.textContent = text;
  }
}

const DOUBLE_MILLIS = 500;
const MOUSE_PIXELS = 16;
const FINGER_PIXELS = 48;
let lastClick = null;
let lastKey = null;

/** A click that no pointer made has no position, so it gets its button's. */
const positionOf = event => event.detail > 0 ? event : event.target.getBoundingClientRect();

/** Anywhere on the button that was pressed is near, since the next row's button may have taken its place. */
const isNearLastClick = ({x, y}) => Math.hypot(lastClick.x - x, lastClick.y - y) < lastClick.radius
  || (lastClick.box && x >= lastClick.box.left && x <= lastClick.box.right && y >= lastClick.box.top && y <= lastClick.box.bottom);

/** Only turning pages is meant to be repeated quickly. */
const actsOnce = target => target.matches('button:not(#previous, #next)');

// The second half of a double click may hit another button, because the first has changed the page. So these listeners
// compare times and positions, and not buttons.
const isRepeated = event => event.detail > 1
  || (lastClick !== null && event.timeStamp - lastClick.at < DOUBLE_MILLIS && isNearLastClick(positionOf(event)));

/** Such a click must not move the focus, select text or follow a link in whatever the button has opened. */
const repeatsPress = event => lastClick?.pressed && isRepeated(event);

addEventListener('mousedown', event => {
  if (repeatsPress(event)) {
    event.preventDefault();
  }
}, {capture: true});

addEventListener('click', event => {
  if (repeatsPress(event) || (isRepeated(event) && actsOnce(event.target))) {
    event.preventDefault();
    event.stopPropagation();
  } else {
    const {x, y} = positionOf(event);
    const pressed = actsOnce(event.target);
    lastClick = {
      x, y, pressed,
      at: event.timeStamp,
      radius: event.pointerType === 'touch' ? FINGER_PIXELS : MOUSE_PIXELS,
      box: pressed && event.detail > 0 && event.target.getBoundingClientRect(),
    };
  }
}, {capture: true});

addEventListener('pointermove', event => {
  if (lastClick !== null && !isNearLastClick(event)) {
    lastClick = null;
  }
});

addEventListener('keydown', event => {
  const soon = event.key === lastKey?.key && event.timeStamp - lastKey.timeStamp < DOUBLE_MILLIS;
  lastKey = event;
  if ((soon || event.repeat) && ['Enter', ' '].includes(event.key) && actsOnce(event.target)) {
    event.preventDefault();
  }
});

/** Runs action when the button is pressed, unless it is disabled or its last action has not ended. */
export function onPress(button, action) {
  button.onclick = async () => {
    if (button.ariaDisabled !== 'true' && button.ariaBusy !== 'true') {
      button.ariaBusy = 'true';
      await action();
      button.ariaBusy = 'false';
    }
  };
}

const shown = new WeakMap();

/**
 * Replaces the children of target with the result of build(), unless data is the same as last time. A pressed control stays until
 * a later call, or its click would be lost.
 */
export function update(target, data, build) {
  const key = JSON.stringify(data);
  if (shown.get(target) !== key && !target.querySelector(':is(button, a):active')) {
    shown.set(target, key);
    target.replaceChildren(...build());
  }
}

/** Isolates a user's name, so that right-to-left characters in it do not reorder the surrounding text. */
export const name = text => element('bdi', '', text);

const INVISIBLE = /^ +| +$| {2,}|[^\S ]|[\p{Cc}\p{Bidi_Control}\u200b\u2060]/gu;

const mark = character => character === ' ' ? '␣' : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** Like name(), and shows the blanks that would make two names look alike. */
export const exact = text => name(text.replace(INVISIBLE, found => [...found].map(mark).join('')));

export const small = (...text) => element('small', '', ...text);

export const paragraph = (...text) => element('p', '', ...text);

export function badge(text, tone) {
  const created = element('span', 'badge', text);
  created.dataset.tone = tone;
  return created;
}

/** Links to one of the console's lists. */
export const link = (list, target, text) =>
  Object.assign(element('a', '', text), {href: `#${list}?${encodeURIComponent(target)}`});

export const empty = text => element('p', 'empty', text);

export const count = number => number.toLocaleString('en', {maximumFractionDigits: 0});

export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

export const lagText = ({records, atLeast}) => `${atLeast ? '≥ ' : ''}${plural(records, 'record')}`;

let clockOffset = 0;

export const setNodeTime = millis => clockOffset = millis - Date.now();

/** Returns the time on the node's clock. The browser's clock may be wrong. */
export const nodeTime = () => Date.now() + clockOffset;

export const clock = millis => new Date(millis).toLocaleTimeString('en-GB');

export function duration(millis) {
  if (millis >= 120000) {
    return `${count(Math.floor(millis / 60000))} min ${Math.floor(millis % 60000 / 1000)} s`;
  }
  if (millis >= 1000) {
    return `${Number((millis / 1000).toFixed(millis < 10000 ? 2 : 0))} s`;
  }
  return `${Number(millis.toFixed(millis < 1 ? 2 : millis < 10 ? 1 : 0))} ms`;
}
