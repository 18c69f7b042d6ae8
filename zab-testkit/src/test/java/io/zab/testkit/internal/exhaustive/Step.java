package io.zab.testkit.internal.exhaustive;

import io.zab.PeerId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of giving one input to one member state. It is computed once and shared by all cluster states.
 *
 * @param output a number that the steps of one peer share if their events and failure are equal
 * @param next the member's next state
 * @param remembered whether the step changes the model
 * @param to the recipients of its messages
 * @param messages the numbers of those messages
 * @param broken the peers whose links it closed
 * @param failure the exception it threw, or null
 */
record Step(
        int output,
        int next,
        List<Event> events,
        boolean remembered,
        int[] to,
        int[] messages,
        List<PeerId> broken,
        @Nullable RuntimeException failure) {}
