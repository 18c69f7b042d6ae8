package io.zab.recipes.internal.format;

/** @param chosen false if the name is a framework's default */
public record Origin(boolean chosen) {}
