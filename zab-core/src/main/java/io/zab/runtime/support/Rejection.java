package io.zab.runtime.support;

import io.zab.CommandRejectedException;

/** Takes the place of a command's result, which may itself be any exception. */
public record Rejection(CommandRejectedException cause) {}
