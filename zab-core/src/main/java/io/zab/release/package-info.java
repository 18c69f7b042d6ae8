/**
 * Refuses a class path with the jars of two releases. Internal: zab's modules share it.
 *
 * <p>It depends only on the JDK, because the other classes of {@code zab-core} may come from an older jar that precedes this one.
 * For the same reason, a released signature must stay.
 */
@NullMarked
package io.zab.release;

import org.jspecify.annotations.NullMarked;
