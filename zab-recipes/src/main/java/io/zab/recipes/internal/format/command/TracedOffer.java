package io.zab.recipes.internal.format.command;

/**
 * An offer with its sender's trace context, which the cluster does not interpret.
 *
 * @param keyed has an empty key if the offer has none
 * @param time the delivery time in Unix milliseconds, or {@link #NO_TIME}
 */
public record TracedOffer(OwnBoundsCommand.KeyedOffer keyed, long time, String trace) implements Command, OfferCommand {
    public static final long NO_TIME = -1;

    /** A message is stored without a longer context. Mount version 5 depends on this value. */
    public static final int TRACE_CHARS_MAX = 512;
}
