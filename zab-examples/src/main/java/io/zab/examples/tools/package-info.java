/**
 * The commands that try and test zab. Each has its options and output here, and the rest in the package of its name.
 *
 * <p>Some loggers are named without {@code tools}, because existing logging configurations use those names.
 */
@NullMarked
package io.zab.examples.tools;

import org.jspecify.annotations.NullMarked;
