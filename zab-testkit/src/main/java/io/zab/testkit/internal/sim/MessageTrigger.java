package io.zab.testkit.internal.sim;

import io.zab.message.Message;
import io.zab.message.RecordKind;

/** The protocol messages after which a fault is most likely to expose a bug. */
enum MessageTrigger {
    /** A leader has chosen and accepted its new epoch, and offers it. */
    EPOCH_OFFERED,
    /** A follower reports that it has accepted the epoch. */
    EPOCH_ACCEPTED,
    /** A leader requests a more recent history from a follower. */
    PULLED,
    /** A leader has chosen how to synchronize a follower. */
    SYNC_PLANNED,
    SNAPSHOT_SENT,
    /** A leader sends its epoch record (NEWLEADER in ZooKeeper). */
    EPOCH_RECORD_SENT,
    /** A follower acknowledges the epoch record and no later record. */
    EPOCH_RECORD_ACKNOWLEDGED,
    UP_TO_DATE_SENT,
    CONFIGURATION_SENT,
    FORWARDED,
    READ_CONFIRMED,
    TRANSFER_SENT,
    REFUSED;

    boolean isSent(Message message) {
        return switch (this) {
            case EPOCH_OFFERED -> message instanceof Message.NewEpoch;
            case EPOCH_ACCEPTED -> message instanceof Message.AckEpoch;
            case PULLED -> message instanceof Message.Pull;
            case SYNC_PLANNED -> message instanceof Message.Sync;
            case SNAPSHOT_SENT -> message instanceof Message.SnapshotChunk;
            case EPOCH_RECORD_SENT ->
                message instanceof Message.Records records
                        && records.batch() != null
                        && records.batch().last().counter() == 0
                        && records.batch().last().epoch() == records.epoch();
            case EPOCH_RECORD_ACKNOWLEDGED ->
                message instanceof Message.Ack ack
                        && ack.durable().counter() == 0
                        && ack.durable().epoch() == ack.epoch();
            case UP_TO_DATE_SENT -> message instanceof Message.UpToDate;
            case CONFIGURATION_SENT ->
                message instanceof Message.Records records
                        && records.batch() != null
                        && records.batch().kind() == RecordKind.CONFIGURATION;
            case FORWARDED -> message instanceof Message.Forward;
            case READ_CONFIRMED -> message instanceof Message.ReadIndexReply;
            case TRANSFER_SENT -> message instanceof Message.HandOver;
            case REFUSED -> message instanceof Message.Reject;
        };
    }
}
