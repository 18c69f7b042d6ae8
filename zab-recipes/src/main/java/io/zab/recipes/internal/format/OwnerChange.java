package io.zab.recipes.internal.format;

/** An item that a worker has gained, lost or must stop. */
public record OwnerChange(ClaimId owner, String item) {}
