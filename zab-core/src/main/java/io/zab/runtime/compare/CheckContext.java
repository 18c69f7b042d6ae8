package io.zab.runtime.compare;

import io.zab.Applied;
import io.zab.MountHost;
import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.concurrent.ZabFuture;
import io.zab.protocol.control.CheckRecord;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.admission.RequestAdmission;
import io.zab.runtime.apply.ViewDriver;
import io.zab.runtime.log.NodeStore;
import io.zab.runtime.mount.MountTable;
import io.zab.runtime.request.PendingProposal;
import io.zab.runtime.request.PermitKind;
import io.zab.runtime.status.NodeScope;
import io.zab.runtime.support.Nanos;
import io.zab.storage.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/** The parts of a node that comparisons and repairs use. */
public record CheckContext(
        PeerId self,
        MountTable machines,
        ViewDriver views,
        Disk disk,
        NodeStore files,
        Permits permits,
        IntSupplier payloadBytesMax,
        NodeScope scope) {

    private static final Duration RECORD_DEADLINE = Duration.ofSeconds(10);
    private static final int DIGEST_BYTES_MIN = 55;

    /** Works on a diverged node too. Never blocks. */
    CompletableFuture<Applied> propose(CheckRecord record) {
        var proposal = PendingProposal.own(record.encode(), RECORD_DEADLINE, Nanos.until(RECORD_DEADLINE));
        proposal.useLane(MountHost.Lane.CONTROL);
        proposal.markAnnouncement();
        // A comparison that cannot finish must not begin, or it would be repeated and postpone snapshots for ever.
        if (Math.max(proposal.size(), DIGEST_BYTES_MIN) > payloadBytesMax.getAsInt()) {
            return ZabFuture.failed(new NotAppliedException("the payload limit must be at least 128 bytes"));
        }
        return RequestAdmission.admitOwn(proposal, PermitKind.CONTROL, permits, scope)
                ? proposal.future()
                : ZabFuture.failed(new NotAppliedException("the node is overloaded or closed"));
    }

    /** Returns whether the payload limit admits the digest of each state machine. */
    boolean digestsFit() {
        return machines.machines(true).stream()
                .mapToInt(machine -> machine.mount().name().getBytes(StandardCharsets.UTF_8).length)
                .allMatch(nameBytes -> DIGEST_BYTES_MIN + nameBytes <= payloadBytesMax.getAsInt());
    }

    /** If the record is lost, this node is reported as unchecked. */
    void send(CheckRecord record) {
        var _ = propose(record);
    }

    void requireRunning() throws IOException {
        if (scope.stop().get() != null) {
            throw new IOException("the node has stopped");
        }
    }

    void requireBefore(long deadlineNanos) throws IOException {
        requireRunning();
        if (System.nanoTime() - deadlineNanos >= 0) {
            throw new IOException("the deadline passed");
        }
    }
}
