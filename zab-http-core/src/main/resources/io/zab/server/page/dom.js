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
 * Replaces the children of target with the result of build(), unless data is the same as last time. A pressed button stays until
 * a later call, or its click would be lost.
 */
export function update(target, data, build) {
  const key = JSON.stringify(data);
  if (shown.get(target) !== key && !target.querySelector('button:active')) {
    shown.set(target, key);
    target.replaceChildren(...build());
  }
}

/** Isolates a user's name, so that right-to-left characters in it do not reorder the surrounding text. */
export const name = text => element('bdi', '', text);

export const empty = text => element('p', 'empty', text);

export const count = number => number.toLocaleString('en', {maximumFractionDigits: 0});

export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

export const lagText = ({records, atLeast}) => `${atLeast ? '≥ ' : ''}${plural(records, 'record')}`;

export const clock = millis => new Date(millis).toLocaleTimeString('en-GB');

export function duration(millis) {
  if (millis >= 1000) {
    return `${Number((millis / 1000).toFixed(millis < 10000 ? 2 : 0))} s`;
  }
  return `${Number(millis.toFixed(millis < 1 ? 2 : millis < 10 ? 1 : 0))} ms`;
}
