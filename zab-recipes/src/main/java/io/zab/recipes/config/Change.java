package io.zab.recipes.config;

import java.util.Optional;

/**
 * The change of one key in one revision.
 *
 * @param key the key
 * @param revision the revision of the change
 * @param before the previous entry; empty if the key was created
 * @param after the new entry; empty if the key was deleted
 */
public record Change(String key, long revision, Optional<Entry> before, Optional<Entry> after) {}
