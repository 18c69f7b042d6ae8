package io.zab.runtime;

import io.zab.NotAppliedException;

/** A voter change was refused because the peer that received it does not lead, or is giving up its leadership. */
public final class WrongLeaderException extends NotAppliedException {
    private static final long serialVersionUID = 1;

    private final boolean temporary;

    public WrongLeaderException(String message, boolean temporary) {
        super(message);
        this.temporary = temporary;
    }

    /** Returns true if the request must wait for the next leader, and false if it must be sent to the present one. */
    public boolean isTemporary() {
        return temporary;
    }
}
