// Asks for a bearer token when the node demands one. The token stays in this tab, and is sent only as a header.
import {byId} from './dom.js';

const KEY = 'zab-token';
let token = null;
try {
  token = sessionStorage.getItem(KEY);
} catch {
  // The browser blocks storage, so the token lasts until the page is reloaded.
}

byId('sign-in').onsubmit = event => {
  event.preventDefault();
  // A header cannot hold the invisible characters that come with pasted text.
  token = byId('token').value.replace(/[^!-~]|["']/g, '');
  byId('token').value = '';
  try {
    sessionStorage.setItem(KEY, token);
  } catch {
    // As above.
  }
};

export const authorization = () => token ? {Authorization: `Bearer ${token}`} : {};

export function showSignIn(shown) {
  const form = byId('sign-in');
  if (form.hidden === shown) {
    form.hidden = !shown;
    if (shown) {
      byId('token').focus();
    }
  }
}

export function refusal(status) {
  if (status === 403) {
    return 'The token lacks the right to read.';
  }
  return token ? 'The node does not know this token.' : 'Enter a token with the right to read.';
}
