/**
 * A minimal JSON writer and parser for maps, lists, strings, numbers, booleans and null.
 *
 * <p>It saves the example jar a dependency. The static methods are thread-safe.
 */
@NullMarked
package io.zab.examples.json;

import org.jspecify.annotations.NullMarked;
