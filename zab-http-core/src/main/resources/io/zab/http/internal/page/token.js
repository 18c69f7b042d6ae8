// Asks for a bearer token when the node demands one. The token stays in this tab, and is sent only as a header.
import {byId, onPress, setText} from './dom.js';

const KEY = 'zab-token';
let token = null;
let leftBlank = false;
try {
  token = sessionStorage.getItem(KEY);
} catch {
  // The browser blocks storage, so the token lasts until the page is reloaded.
}

function submit(event) {
  event.preventDefault();
  // A header cannot hold the invisible characters that come with pasted text.
  setToken(byId('token').value.replace(/[^!-~]|["']/g, ''));
  leftBlank = token === '';
  byId('token').value = '';
  setText(byId('sign-in-problem'), '');
}

function setToken(value) {
  token = value;
  try {
    sessionStorage.setItem(KEY, token);
  } catch {
    // As above.
  }
}

export const authorization = () => token ? {Authorization: `Bearer ${token}`} : {};

/** Reloading also removes what the token has shown. */
export function signOut() {
  setToken('');
  location.reload();
}

/**
 * Shows the form for the status of a refusal, or removes it for null. It exists only while it is needed, so that password
 * managers ignore a page without tokens.
 */
export function showSignIn(status) {
  byId('sign-out').hidden = status !== null || !token;
  if (status === null) {
    byId('sign-in')?.remove();
    return;
  }
  if (byId('sign-in') === null) {
    const template = byId('sign-in-template');
    template.after(template.content.cloneNode(true));
    byId('sign-in').onsubmit = submit;
    byId('token').focus();
  }
  setText(byId('sign-in-problem'), status === 403 ? 'The token lacks the right to read.'
    : token ? 'The node does not know this token.' : leftBlank ? 'Enter a token. That text had only blanks or characters that no token has.' : '');
}

onPress(byId('sign-out'), signOut);
