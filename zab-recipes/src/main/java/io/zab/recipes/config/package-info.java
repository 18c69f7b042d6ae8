/** A configuration store with versioned keys, transactions, watches and ephemeral keys. */
@NullMarked
package io.zab.recipes.config;

import org.jspecify.annotations.NullMarked;
