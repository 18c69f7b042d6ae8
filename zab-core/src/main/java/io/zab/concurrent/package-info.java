/**
 * The futures that zab returns, its blocking waits, and the detection of stalls. Internal: the runtime and the recipes
 * share it, and it depends only on the JDK.
 */
@NullMarked
package io.zab.concurrent;

import org.jspecify.annotations.NullMarked;
