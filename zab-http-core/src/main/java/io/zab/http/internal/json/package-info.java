/**
 * JSON as maps, lists, strings, numbers, booleans and null, written and parsed by Jackson jr.
 *
 * <p>The static methods are thread-safe.
 */
@NullMarked
package io.zab.http.internal.json;

import org.jspecify.annotations.NullMarked;
