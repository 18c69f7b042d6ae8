package io.zab.testkit.internal.sim;

import io.zab.message.Batch;
import io.zab.message.Message;
import io.zab.message.Sighting;
import io.zab.message.StoreOp;
import io.zab.message.SyncPlan;
import io.zab.testkit.internal.model.Mix;
import java.util.List;
import java.util.stream.Collectors;

/** Formats messages and storage operations for traces, and hashes messages for the trace hash. */
public final class Say {
    private Say() {}

    /** Formats a message. */
    public static String message(Message message) {
        return switch (message) {
            case Message.Notify m ->
                "NOTIFY " + m.state() + " own " + m.own().last() + (m.vote() == null ? "" : " vote " + m.vote())
                        + (m.candidate() ? " candidate" : "")
                        + (m.leader() == null ? "" : " leader " + m.leader() + " epoch " + m.epoch());
            case Message.LinkPing m -> "LINKPING heard " + m.heard();
            case Message.TimedPing m ->
                "TIMEDPING heard " + m.heard() + " clean " + m.clean() + (m.sawLate() ? " saw a late ping" : "");
            case Message.Forgotten m -> "FORGOTTEN (" + m.why() + ")";
            case Message.FollowerInfo m ->
                "FOLLOWERINFO accepted " + m.promise() + " last " + m.last()
                        + (m.replacesDamaged() ? " replacing a corrupt directory" : "");
            case Message.NewEpoch m -> "NEWEPOCH " + m.epoch();
            case Message.AckEpoch m ->
                "ACKEPOCH " + m.epoch() + " last " + m.range().last() + " ends "
                        + m.range().ends() + " knows " + m.knownCommit()
                        + (m.heardCommit().zxid().isAfter(m.knownCommit().zxid()) ? " heard of " + m.heardCommit() : "")
                        + (m.witnessed().isEmpty() ? "" : " saw " + sightings(m.witnessed()));
            case Message.Pull m ->
                "PULL " + m.epoch() + " last " + m.range().last() + " ends "
                        + m.range().ends();
            case Message.Reject m -> "REJECT " + m.reason() + " (" + m.why() + ")";
            case Message.Sync m -> "SYNC " + plan(m);
            case Message.SnapshotChunk m ->
                "SNAPCHUNK " + m.snapshot() + " at " + m.offset() + (m.last() ? " last" : "");
            case Message.ChunkReceived m -> "SNAPCHUNK-R " + m.snapshot() + " to " + m.offset();
            case Message.Records m ->
                "RECORDS" + (m.batch() == null ? "" : " " + range(m.batch())) + " commit " + m.commit();
            case Message.UpToDate m -> "UPTODATE commit " + m.commit() + " resend barrier " + m.gate();
            case Message.Ack m -> "ACK " + m.durable();
            case Message.Heartbeat m -> "HEARTBEAT " + m.sequence() + " commit " + m.commit();
            case Message.HeartbeatAck m -> "HB-ACK " + m.sequence() + (m.pressing() ? " pressing" : "");
            case Message.HandOver m -> "HANDOVER to " + m.target() + " commit " + m.commit();
            case Message.Forward m -> "FORWARD " + m.requests().count();
            case Message.ReadIndex m -> "READINDEX " + m.id();
            case Message.ReadIndexReply m -> "READINDEX-R " + m.id() + " point " + m.point();
        };
    }

    private static String sightings(List<Sighting> sightings) {
        return sightings.stream()
                .map(one -> one.peer()
                        + (one.isForgetful()
                                ? " rolled back"
                                : " <" + one.promise() + ">" + (one.epoch() == 0 ? "" : " " + one.end())))
                .collect(Collectors.joining(", "));
    }

    private static String plan(Message.Sync m) {
        return switch (m.plan()) {
            case SyncPlan.Diff diff -> "DIFF after " + diff.after();
            case SyncPlan.Trunc trunc -> "TRUNC to " + trunc.to();
            case SyncPlan.Snap _, SyncPlan.Impossible _ ->
                "SNAP " + (m.snapshot() == null ? "?" : m.snapshot().zxid());
        };
    }

    private static String range(Batch batch) {
        return batch.count() == 1 ? batch.first().toString() : batch.first() + ".." + batch.last();
    }

    /** Formats a storage operation. */
    public static String operation(StoreOp op) {
        return switch (op) {
            case StoreOp.Append append -> "append " + range(append.batch());
            case StoreOp.SavePromise save -> "accept epoch " + save.promise();
            case StoreOp.Truncate truncate -> "truncate to " + truncate.to();
            case StoreOp.ReceiveChunk chunk -> "receive snapshot " + chunk.snapshot() + " at " + chunk.offset();
            case StoreOp.InstallSnapshot install ->
                "install snapshot " + install.header().zxid();
            case StoreOp.PublishSnapshot publish ->
                "publish snapshot " + publish.snapshot() + " keeping from " + publish.keepFrom();
            case StoreOp.Condemn marker -> "mark as rolled back (" + marker.why() + ")";
        };
    }

    /** Returns a hash that is the same in every JVM. */
    static long hash(Message message) {
        return switch (message) {
            case Message.Records m ->
                Mix.in(
                        Mix.in(
                                Mix.in(1, m.session()),
                                m.batch() == null ? -1 : m.batch().last().value()),
                        m.commit().value());
            case Message.Ack m -> Mix.in(Mix.in(2, m.session()), m.durable().value());
            case Message.Heartbeat m ->
                Mix.in(Mix.in(3, m.sequence()), m.commit().value());
            case Message.HeartbeatAck m -> Mix.in(4, m.sequence());
            case Message.LinkPing m -> Mix.in(5, m.heard().size());
            case Message.TimedPing m ->
                Mix.in(Mix.in(7, m.heard().size()), m.clean().size());
            case Message.Forward m -> Mix.in(6, m.requests().count());
            default -> message(message).hashCode();
        };
    }
}
