package io.zab.recipes.internal.format.command;

import java.util.List;

/** A failed attempt, with the stack frames that the message keeps if it becomes a dead letter. */
public record FailWithFrames(AttemptCommand.Fail fail, List<String> frames) implements Command {}
