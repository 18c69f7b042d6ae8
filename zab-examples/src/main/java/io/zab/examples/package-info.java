/**
 * Runnable examples, and the entry point of {@code zab-examples.jar}.
 *
 * <p>Start with {@link io.zab.examples.record.BankExample}, a replicated record. The packages {@code lock}, {@code election},
 * {@code job}, {@code queue}, {@code config} and {@code work} show the recipes, and {@code typed} shows state machines. Each example
 * runs three nodes in memory, and prints what happens when one fails. {@code counter} shows the untyped API, which new code rarely
 * needs. {@code tools} has the commands {@code demo} and {@code bench}.
 */
@NullMarked
package io.zab.examples;

import org.jspecify.annotations.NullMarked;
