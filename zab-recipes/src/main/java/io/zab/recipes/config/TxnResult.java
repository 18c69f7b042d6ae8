package io.zab.recipes.config;

/**
 * The result of a transaction.
 *
 * @param succeeded whether all conditions held
 * @param revision the revision of its writes; 0 if it changed nothing
 */
public record TxnResult(boolean succeeded, long revision) {}
