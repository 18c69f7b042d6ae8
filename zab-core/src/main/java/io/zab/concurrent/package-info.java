/**
 * The futures that zab returns, and its blocking waits. Internal: the runtime and the recipes share it, and it depends
 * only on the JDK.
 */
@NullMarked
package io.zab.concurrent;

import org.jspecify.annotations.NullMarked;
