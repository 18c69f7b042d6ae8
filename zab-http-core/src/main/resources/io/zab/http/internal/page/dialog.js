// A modal question. It is not part of any list, so a refresh changes neither what it names nor what was typed.
import {element, onPress, setText} from './dom.js';

export function button(label, action, className = '') {
  const created = element('button', className, label);
  created.type = 'button';
  onPress(created, action);
  return created;
}

export const closeDialogs = () => document.querySelectorAll('dialog').forEach(dialog => dialog.close());

// A dialog belongs to the list that opened it.
addEventListener('hashchange', closeDialogs);

/** Enter in a one-line field moves on to an empty text area, and otherwise confirms. In a text area, it needs Ctrl or Command. */
function confirmOnEnter(event, confirm) {
  const modified = event.ctrlKey || event.metaKey;
  if (event.key !== 'Enter' || event.isComposing || !event.target.matches(modified ? 'input, textarea' : 'input')) {
    return;
  }
  event.preventDefault();
  const unfilled = !modified && [...event.currentTarget.querySelectorAll('textarea')].find(area => area.value === '');
  if (unfilled) {
    unfilled.focus();
  } else if (!event.repeat) {
    confirm.onclick();
  }
}

/** Shows the content. With a verb, it offers to run the action, and stays open if that fails. Returns the dialog. */
export function showDialog(title, content, {verb, action, destroys} = {}) {
  const problem = element('p', 'problem');
  problem.role = 'alert';
  const cancel = button(verb ? 'Cancel' : 'Close', () => dialog.close(), 'cancel');
  const buttons = element('div', 'actions', cancel);
  const dialog = element('dialog', 'panel', element('h2', '', ...title), ...content, problem, buttons);
  dialog.ariaLabel = dialog.firstChild.textContent;
  if (verb) {
    const confirm = button(verb, async () => {
      // A request that was sent cannot be cancelled.
      setText(cancel, 'Close');
      setText(problem, '');
      await action().then(() => dialog.close(), failure => {
        setText(problem, failure.message);
        if (failure.message) {
          buttons.scrollIntoView({block: 'nearest'});
        }
        // The first request may have been applied, so the operator must see the list before repeating it.
        confirm.ariaDisabled = String(Boolean(destroys && failure.unknown));
      });
    }, destroys ? 'confirm danger' : 'confirm');
    buttons.append(confirm);
    dialog.onkeydown = event => confirmOnEnter(event, confirm);
  }
  dialog.onclose = () => dialog.remove();
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}
