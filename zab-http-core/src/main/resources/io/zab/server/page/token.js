// Asks for a bearer token when the node demands one. The token stays in this tab, and is sent only as a header.
import {byId} from './dom.js';

const KEY = 'zab-token';
let token = null;
try {
  token = sessionStorage.getItem(KEY);
} catch {
  // The browser blocks storage, so the token lasts until the page is reloaded.
}

function submit(event) {
  event.preventDefault();
  // A header cannot hold the invisible characters that come with pasted text.
  setToken(byId('token').value.replace(/[^!-~]|["']/g, ''));
  byId('token').value = '';
}

export function setToken(value) {
  token = value;
  try {
    sessionStorage.setItem(KEY, token);
  } catch {
    // As above.
  }
}

export const authorization = () => token ? {Authorization: `Bearer ${token}`} : {};

/** The form exists only while it is needed, so that password managers ignore a page without tokens. */
export function showSignIn(shown) {
  if (!shown) {
    byId('sign-in')?.remove();
  } else if (byId('sign-in') === null) {
    const template = byId('sign-in-template');
    template.after(template.content.cloneNode(true));
    byId('sign-in').onsubmit = submit;
    byId('token').focus();
  }
}

export function refusal(status) {
  if (status === 403) {
    return 'The token lacks the right to read.';
  }
  return token ? 'The node does not know this token.' : 'Enter a token with the right to read.';
}
