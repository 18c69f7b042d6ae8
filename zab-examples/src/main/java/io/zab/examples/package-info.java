/**
 * Runnable examples, and the entry point of {@code zab-examples.jar}.
 *
 * <p>Start with {@link io.zab.examples.typed.ThreeNodes}. The packages {@code lock}, {@code election}, {@code job},
 * {@code queue}, {@code config}, {@code work} and {@code typed} hold further examples to copy from. Each runs three nodes
 * in memory, and prints what happens when one fails. {@code counter} shows the untyped API, which new code rarely needs.
 * {@code tools} has the commands {@code demo} and {@code bench}.
 */
@NullMarked
package io.zab.examples;

import org.jspecify.annotations.NullMarked;
