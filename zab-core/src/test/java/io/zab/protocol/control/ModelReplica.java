package io.zab.protocol.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.Zxid;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.replica.ReplicaControl;
import io.zab.protocol.replica.ReplicaEffects;
import io.zab.protocol.replica.StoredVerdict;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The state of a {@link ModelNode}, which may be corrupt or have other rows. It drives {@link ReplicaControl}, and checks rule C4. */
final class ModelReplica implements ReplicaEffects {
    final ReplicaControl control;
    private final ModelCluster cluster;
    private final ModelNode node;
    private final ModelNode.Directory directory;

    /** Stands for a release that changes the digest of equal states without declaring it. */
    private final int digestOffset;

    /** Whether the node is writing a snapshot. */
    boolean busy;

    /** Whether the view that keeps the node busy grows. */
    boolean advancing;

    /** For how long the node is busy with each hash. */
    long hashNanos;

    /** Stands for a release that has raised the digest's version. */
    int digestVersion = 1;

    boolean warnedUnchecked;
    private @Nullable Runnable afterHash;
    private long hashedAt;

    Executor scans = Runnable::run;
    int hashes;
    private boolean preparing;
    private ComparisonKind next = ComparisonKind.DIGESTS;
    int fullScans;

    ModelReplica(ModelCluster cluster, ModelNode node) {
        this.cluster = cluster;
        this.node = node;
        directory = cluster.directory(node.id);
        digestOffset = cluster.fault(20) && !cluster.contents.areRows() ? 1 : 0;
        control = new ReplicaControl(
                node.id,
                directory.mark,
                cluster.contents.areRows() ? 0 : -1,
                cluster.contents == CheckRecord.Contents.SCANNED,
                Map.of(),
                node.control::standingOf,
                this,
                cluster.now);
    }

    boolean hasUsualDigest() {
        return digestOffset == 0;
    }

    void compare(boolean confirms) {
        preparing = true;
        next = confirms ? ComparisonKind.FULL : ComparisonKind.DIGESTS;
        node.announce(new CheckRecord.Prepare(false));
    }

    void apply(PeerId from, CheckRecord record, Zxid position, PeerMembers members) {
        control.applied(from, record, position, members, cluster.now);
        if (record instanceof CheckRecord.Prepared reply && from.equals(node.id) && preparing) {
            preparing = false;
            node.announce(new CheckRecord.Compare(reply.prepare(), next));
        }
    }

    void afterRound(PeerStatus status) {
        if (afterHash != null && cluster.now >= hashedAt) {
            busy = false;
            afterHash.run();
            afterHash = null;
        }
        ComparisonKind due = control.advance(status, cluster.now);
        if (due != null) {
            compare(due.hashesContents());
            next = due.isScan() ? due : next;
        }
    }

    @Override
    public void prepare(Zxid position, boolean atStart) {
        node.announce(new CheckRecord.Prepared(position, busy, busy && advancing));
    }

    @Override
    public void report(Zxid position, ComparisonKind kind, Standing standing) {
        if (busy) {
            node.announce(new CheckRecord.Reported(position, -1, standing));
            return;
        }
        if (hashNanos == 0) {
            sendDigest(position, kind, standing);
        } else {
            busy = true;
            hashedAt = cluster.now + hashNanos;
            afterHash = () -> sendDigest(position, kind, standing);
        }
    }

    private void sendDigest(Zxid position, ComparisonKind kind, Standing standing) {
        hashes++;
        fullScans += kind.hashesContents() ? 1 : 0;
        long state = directory.corrupt ? -position.value() : position.value();
        node.announce(new CheckRecord.Digest(
                position,
                0,
                "",
                digestVersion,
                0,
                state + digestOffset + directory.otherChecksum,
                kind.hashesContents() ? state + directory.otherRows : 0,
                Zxid.NONE,
                cluster.contents));
        scans.execute(() -> node.announce(new CheckRecord.Reported(position, 1, standing)));
    }

    @Override
    public void propose(CheckRecord record) {
        node.announce(record);
    }

    @Override
    public void startCheckEnded() {
        cluster.trace(node.id + " is " + control.standing());
    }

    @Override
    public void startCheckGivenUp() {
        warnedUnchecked = true;
    }

    @Override
    public void storeMark(StoredVerdict before, StoredVerdict mark, String evidence) {
        cluster.trace("mark " + node.id + " with " + mark + " " + evidence);
        if (control.isSuspended() != (before.standing() == Standing.SUSPENDED)) {
            assertThat(isWrong()).as("rule C4: node %s is wrong", node.id).isEqualTo(control.isSuspended());
        }
        directory.mark = mark;
    }

    private boolean isWrong() {
        return directory.corrupt
                || (cluster.contents == CheckRecord.Contents.SCANNED
                        && cluster.voters.stream()
                                        .filter(voter -> cluster.directory(voter).otherRows != directory.otherRows)
                                        .count()
                                > cluster.voters.size() / 2);
    }

    @Override
    public boolean isHashing() {
        return false;
    }

    @Override
    public long writesHash() {
        return directory.otherRows;
    }

    @Override
    public void receiveState(CheckRecord.Repair request, Zxid position) {
        cluster.trace("repair " + node.id);
        directory.corrupt = cluster.directory(request.source()).corrupt;
        directory.otherRows = cluster.directory(request.source()).otherRows;
        control.repaired();
        node.announce(new CheckRecord.Repaired(position, ""));
    }

    @Override
    public void sendState(CheckRecord.Repair request, Zxid position) {}

    @Override
    public void storeAgreements(Map<Integer, Zxid> agreements) {}

    @Override
    public void compared(@Nullable ReplicaComparison before, ReplicaComparison result) {}
}
