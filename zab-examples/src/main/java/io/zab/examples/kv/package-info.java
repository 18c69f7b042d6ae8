/** The former name of the key-value store, which is now in {@code io.zab.server.kv}. */
@NullMarked
package io.zab.examples.kv;

import org.jspecify.annotations.NullMarked;
