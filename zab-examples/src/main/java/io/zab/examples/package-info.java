/**
 * Runnable examples, and the entry point of {@code zab-examples.jar}.
 *
 * <p>The packages {@code lock}, {@code election}, {@code queue}, {@code config}, {@code work} and {@code typed} each
 * hold one example to copy from. It runs three nodes in memory, and prints what happens when one fails. {@code counter}
 * is the smallest state machine. {@code tools} has the commands {@code demo}, {@code bench} and {@code simulate}.
 */
@NullMarked
package io.zab.examples;

import org.jspecify.annotations.NullMarked;
