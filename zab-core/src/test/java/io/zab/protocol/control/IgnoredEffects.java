package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.protocol.ChangeOutcome;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Ignores the effects that a test does not override. */
class IgnoredEffects implements ControlEffects {
    @Override
    public void announce(Announcement announcement) {}

    @Override
    public void activate(MountVersion mount) {}

    @Override
    public void mountsPending(@Nullable String reason) {}

    @Override
    public void stopIncomplete() {}

    @Override
    public boolean send(PeerId to, long link, Note note) {
        return false;
    }

    @Override
    public void decideChange(VoterChange change, long deadlineNanos, Consumer<ChangeOutcome> answer) {}

    @Override
    public void decideTransfer(PeerId target, Consumer<String> answer) {}

    @Override
    public void requestChange(VoterChange change, long deadlineNanos, Consumer<ChangeOutcome> answer) {}

    @Override
    public void payloadRequested(PeerId from, long link, int bytes) {}

    @Override
    public void holdPayloadLimit(boolean held) {}

    @Override
    public void refuseWritesTo(Set<PeerId> leaders) {}

    @Override
    public void storeList(ListHistory.Stored list) {}

    @Override
    public void info(String text) {}

    @Override
    public void warn(String text) {}

    @Override
    public void warnRateLimited(String kind, String text) {}
}
