package io.zab.recipes.config;

/**
 * A configuration entry with its decoded value.
 *
 * @param key the key
 * @param value the decoded value
 * @param revision the revision that wrote it
 * @param <T> the type of the value
 */
public record TypedEntry<T>(String key, T value, long revision) {}
