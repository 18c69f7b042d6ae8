package io.zab.protocol.replica;

import io.zab.ReplicaComparison;
import io.zab.Zxid;
import io.zab.protocol.control.CheckRecord;
import io.zab.protocol.control.ComparisonKind;
import io.zab.protocol.control.Standing;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What {@link ReplicaControl} asks of its driver. It holds its monitor, so the driver must do slow work after the input. */
public interface ReplicaEffects {
    /** Gives up a scan, postpones snapshots, and proposes a {@link CheckRecord.Prepared}. */
    void prepare(Zxid position, boolean atStart);

    /**
     * Hashes the states at this position, and proposes the digests and a {@link CheckRecord.Reported}.
     *
     * @param standing what the report must state
     */
    void report(Zxid position, ComparisonKind kind, Standing standing);

    /** Proposes a record, which may be lost. Any thread. */
    void propose(CheckRecord record);

    /** Reports that a new process now serves or is disputed. Any thread. */
    void startCheckEnded();

    /** Reports that a new process serves although no comparison has ended. Any thread. */
    void startCheckGivenUp();

    /** Stores the mark for the next process, and applies {@link ReplicaControl#standing}. */
    void storeMark(StoredVerdict before, StoredVerdict mark, String evidence);

    /** Returns whether the hashing of a {@link #report} has yet to end. Any thread. */
    boolean isHashing();

    /** See {@link io.zab.ScannedState#replicaWritesHash}. */
    long writesHash();

    /** Stores, by mount id, the last position at which all voters agreed. */
    void storeAgreements(Map<Integer, Zxid> agreements);

    void sendState(CheckRecord.Repair request, Zxid position);

    /** Overwrites this node's state with the source's. The driver reports a success with {@link ReplicaControl#repaired}. */
    void receiveState(CheckRecord.Repair request, Zxid position);

    /** Reports a finished comparison, with the one before it. */
    void compared(@Nullable ReplicaComparison before, ReplicaComparison result);
}
