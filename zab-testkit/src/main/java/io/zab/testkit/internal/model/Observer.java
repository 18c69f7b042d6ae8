package io.zab.testkit.internal.model;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Message;
import io.zab.message.Promise;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.PeerStatus;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of a run, normally after the model has recorded them. Throws {@link Violation} to fail the run.
 */
public interface Observer {
    /** Called first, with the model to observe. */
    default void attach(Model model) {}

    /** {@code leader} created a batch, which is in no other log yet. */
    default void broadcast(ModelPeer leader, ModelBatch batch) {}

    /** {@code peer} submitted an append. */
    default void append(ModelPeer peer, ModelBatch batch) {}

    /**
     * {@code peer} is removing a batch for the leader of {@code epoch}, so that its log ends at {@code becomes}.
     * {@code snapshot} is true if a snapshot replaces the log.
     */
    default void remove(ModelPeer peer, ModelBatch removed, long epoch, ModelBatch becomes, boolean snapshot) {}

    /** {@code peer} is accepting an epoch. Called before the model records it. */
    default void promise(ModelPeer peer, Promise promise) {}

    /** {@code leader} is about to create its epoch record. Called before the model records it. */
    default void opensEpoch(ModelPeer leader, long epoch) {}

    /** The durable state of {@code peer} changed. */
    default void durable(ModelPeer peer) {}

    /** A quorum holds this batch durably, which commits it in {@code epoch}. */
    default void committed(ModelBatch batch, long epoch) {}

    /** {@code peer} published its own snapshot. */
    default void snapshot(ModelPeer peer, Zxid zxid) {}

    /** {@code from} sends a message. */
    default void send(ModelPeer from, PeerId to, Message message) {}

    /** {@code to} is about to process a message from a current link. */
    default void delivered(ModelPeer to, Sender from, Message message) {}

    /**
     * The link from {@code peer} to {@code other} came up or went down. The peer forgets what it received over earlier
     * links.
     */
    default void linked(ModelPeer peer, PeerId other, boolean up) {}

    /**
     * {@code peer} changed its role for {@code reason}. {@code leader} is the leader that it now follows, or followed
     * until now.
     */
    default void turned(ModelPeer peer, Role to, Reason reason, @Nullable PeerId leader) {}

    /** {@code peer} changed its role. */
    default void role(ModelPeer peer, Role from, Role to) {}

    /** {@code peer} reports that a quorum acknowledged its epoch record. */
    default void established(ModelPeer peer, long epoch) {}

    /**
     * {@code leader} is still established at the end of a round. It must start a new epoch after
     * {@code epochRecordsMax} records.
     */
    default void leads(ModelPeer leader, Hearing hearing, long epochRecordsMax) {}

    /** {@code peer} passed a batch to its apply thread. */
    default void handedOver(ModelPeer peer, ModelBatch batch) {}

    /** The state machine of {@code peer} applied a batch and now has this digest. */
    default void applied(ModelPeer peer, ModelBatch batch, long digest) {}

    /** The state machine of {@code peer} was restored from a snapshot that ends with {@code at}. */
    default void restored(ModelPeer peer, ModelBatch at, long digest) {}

    /** A transaction took effect on the state machine of {@code peer}. */
    default void effect(ModelPeer peer, Transaction transaction) {}

    /** {@code peer} started writing a snapshot with this header. */
    default void snapshotTaken(ModelPeer peer, SnapshotHeader header) {}

    /** A client submitted a request at {@code peer}. */
    default void submitted(ModelPeer peer, long request) {}

    /** A request completed because {@code peer} applied it. */
    default void completed(ModelPeer peer, long request, Zxid zxid) {}

    /** A request failed and was certainly not applied. */
    default void notApplied(ModelPeer peer, long request) {}

    /** A request failed with an unknown outcome. */
    default void unknown(ModelPeer peer, long request) {}

    /** A request was applied as part of a snapshot, so its result is unavailable. */
    default void resultLost(ModelPeer peer, long request) {}

    /** A request to change the voters has an outcome. {@code voters} is the reported result of a success. */
    default void changed(ModelChange change, ModelChange.Result result, Set<PeerId> voters) {}

    /** A client submitted a read at {@code peer}. */
    default void readAsked(ModelPeer peer, ModelRead read) {}

    /** {@code peer} determined the zxid that a linearizable read must wait for. */
    default void readPointed(ModelPeer peer, ModelRead read, Zxid point) {}

    /** A read ran against the state at {@code seen}. */
    default void readDone(ModelPeer peer, ModelRead read, Zxid seen) {}

    /**
     * {@code peer} received a message from an outdated link or session. {@code reacted} is true if it did anything but
     * drop it.
     */
    default void staleMessage(ModelPeer peer, Message message, boolean reacted) {}

    /** A process of {@code peer} recovered its directory. */
    default void recovered(ModelPeer peer) {}

    /** The process of {@code peer} ended. */
    default void crashed(ModelPeer peer) {}

    /** The directory of {@code peer} was replaced by an older copy. */
    default void rolledBack(ModelPeer peer) {}

    /**
     * A queue of {@code peer} has size {@code size}, usually in bytes. Flow control must keep it within {@code bound}.
     */
    default void queued(ModelPeer peer, String queue, long size, long bound) {}

    /** Called periodically with the status that {@code peer} reports. */
    default void status(ModelPeer peer, PeerStatus status) {}

    /**
     * {@code peer} is about to append a batch. Called before the model records it. {@code made} is the existing batch
     * that starts at the same zxid, or null.
     */
    default void appending(ModelPeer peer, Batch bytes, @Nullable ModelBatch made) {}
}
