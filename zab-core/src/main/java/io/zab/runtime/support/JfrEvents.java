package io.zab.runtime.support;

import io.zab.MetricsListener;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.RoleChange;
import io.zab.Zxid;
import java.util.List;
import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;
import org.jspecify.annotations.Nullable;

/** Defines and records one node's Flight Recorder events. Only {@link FlightRecording} may create an instance. */
@SuppressWarnings("unused") // Flight Recorder reads the events' fields.
final class JfrEvents {
    @Category("zab")
    @StackTrace(false)
    abstract static class NodeEvent extends Event {
        @Label("Cluster")
        String cluster = "";

        @Label("Node")
        int node;
    }

    @Name("io.zab.Election")
    @Label("Election")
    @Description("From the start of the search for a leader until the node leads, follows or stops")
    static final class Election extends NodeEvent {
        @Label("Reason")
        String reason = "";

        @Label("New Role")
        String role = "";

        @Label("Leader")
        int leader;
    }

    @Name("io.zab.Sync")
    @Label("Synchronisation")
    @Description("From the end of an election until the node is ready or leaves its role")
    static final class Sync extends NodeEvent {
        @Label("Role")
        String role = "";

        @Label("Leader")
        int leader;

        @Label("Epoch")
        long epoch;

        @Label("Succeeded")
        boolean succeeded;
    }

    @Name("io.zab.Fsync")
    @Label("Log Fsync")
    @Description("A group of log writes and its fsync")
    @Threshold("10 ms")
    static final class Fsync extends NodeEvent {}

    @Name("io.zab.Snapshot")
    @Label("Snapshot")
    @Description("The node writes a snapshot of its state")
    static final class Snapshot extends NodeEvent {
        @Label("Zxid")
        String zxid = "";

        @Label("Succeeded")
        boolean succeeded;
    }

    @Name("io.zab.Stall")
    @Label("Stall")
    @Description("The node has detected that its disk or state machine makes no progress")
    static final class Stall extends NodeEvent {
        @Label("Kind")
        String kind = "";
    }

    private final String cluster;
    private final PeerId self;

    // The events in progress. Confined to the protocol thread.
    private @Nullable Election election;
    private @Nullable Sync sync;

    JfrEvents(String cluster, PeerId self) {
        this.cluster = cluster;
        this.self = self;
        // Register the classes now, so that no event has to wait for that.
        List.of(Election.class, Sync.class, Fsync.class, Snapshot.class, Stall.class)
                .forEach(FlightRecorder::register);
    }

    void onRoleChange(RoleChange change) {
        PeerId known = change.leader();
        int leader = known == null ? 0 : known.value();
        endSync(0, false);
        if (election != null) {
            election.role = change.to().name();
            election.leader = leader;
            election.commit();
            election = null;
        }
        if (change.to() == Role.LOOKING) {
            election = begin(new Election());
            election.reason = change.reason().name();
        } else if (change.to() != Role.STOPPED) {
            sync = begin(new Sync());
            sync.role = change.to().name();
            sync.leader = leader;
        }
    }

    void onReady(long epoch) {
        endSync(epoch, true);
    }

    private void endSync(long epoch, boolean succeeded) {
        if (sync != null) {
            sync.epoch = epoch;
            sync.succeeded = succeeded;
            sync.commit();
            sync = null;
        }
    }

    NodeMetrics.Span beginFsync() {
        Fsync event = new Fsync();
        if (!event.isEnabled()) {
            return NodeMetrics.Span.NONE;
        }
        begin(event);
        return _ -> event.commit();
    }

    NodeMetrics.Span beginSnapshot(Zxid zxid) {
        Snapshot event = begin(new Snapshot());
        event.zxid = zxid.toString();
        return failure -> {
            event.succeeded = failure == null;
            event.commit();
        };
    }

    void onStall(MetricsListener.Stall stall) {
        Stall event = begin(new Stall());
        event.kind = stall.name();
        event.commit();
    }

    private <E extends NodeEvent> E begin(E event) {
        event.cluster = cluster;
        event.node = self.value();
        event.begin();
        return event;
    }
}
