/**
 * Who may use the HTTP API: bearer tokens, the check of their rights, and the reloading of the token file and
 * the HTTPS keys. No message of this package quotes a token file, because any word in it may be a token.
 */
@NullMarked
package io.zab.http.internal.access;

import org.jspecify.annotations.NullMarked;
