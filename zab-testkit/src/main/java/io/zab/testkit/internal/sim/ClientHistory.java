package io.zab.testkit.internal.sim;

import io.zab.Zxid;
import io.zab.testkit.history.Completion;
import io.zab.testkit.history.HistoryReport;
import io.zab.testkit.history.KeyValueInput;
import io.zab.testkit.history.KeyValueModel;
import io.zab.testkit.history.KeyValueOutput;
import io.zab.testkit.history.LinearizabilityChecker;
import io.zab.testkit.history.Operation;
import io.zab.testkit.history.Verdict;
import io.zab.testkit.internal.model.NumberKey;
import io.zab.testkit.internal.model.Violation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Records the requests and responses of a run and checks them with the public {@link LinearizabilityChecker}. It uses
 * no knowledge of the model, the disks or the leaders, so it checks linearizable reads independently of the invariants.
 */
final class ClientHistory {
    /** Few keys, so that a stale read is likely to miss a write. */
    static final int KEYS = 4;

    private static final long STEPS_PER_KEY = 20_000;

    private record Call(int process, String key, KeyValueInput<Long> input, long called) {
        Operation<KeyValueInput<Long>, KeyValueOutput<Long>> ends(KeyValueOutput<Long> answer, long now) {
            return new Operation<>(process, key, input, new Completion.Ok<>(answer), called, now);
        }
    }

    private final Map<Long, Call> writes = new LinkedHashMap<>();
    private final Map<NumberKey, Call> reads = new LinkedHashMap<>();
    private final Map<Long, KeyValueOutput.Found<Long>> seen = new LinkedHashMap<>();
    private final List<Operation<KeyValueInput<Long>, KeyValueOutput<Long>>> ended = new ArrayList<>();
    private long last;

    /** Returns the key that the request or read with this number accesses. */
    static int key(long number) {
        return (int) number & (KEYS - 1);
    }

    /** Returns a strictly increasing timestamp. */
    private long at(long now) {
        last = Math.max(last + 1, now);
        return last;
    }

    private static Call call(long number, KeyValueInput<Long> input, long at) {
        return new Call((int) (number >>> 56), String.valueOf(key(number)), input, at);
    }

    // ---- Requests

    void submitted(long request, long now) {
        writes.put(request, call(request, KeyValueInput.put(request), at(now)));
    }

    void applied(long request, Zxid zxid, long now) {
        Call asked = writes.remove(request);
        if (asked != null) {
            ended.add(asked.ends(new KeyValueOutput.Written<>(zxid), at(now)));
        }
    }

    /** Drops a request that had no effect. Any other unfinished request counts as unknown. */
    void notApplied(long request) {
        writes.remove(request);
    }

    // ---- Linearizable reads

    void readSubmitted(long read, long now) {
        reads.put(new NumberKey(read), call(read, KeyValueInput.get(), at(now)));
    }

    void readCompleted(long read, Register application, long now) {
        Call asked = reads.remove(new NumberKey(read));
        if (asked != null) {
            KeyValueOutput<Long> answer = application.read(key(read));
            ended.add(asked.ends(answer, at(now)));
            if (answer instanceof KeyValueOutput.Found<Long> found) {
                seen.put(found.value(), found);
            }
        }
    }

    // ---- End of the run

    /** Returns false if the check is undecided, and throws if the history is not linearizable. */
    boolean check() {
        writes.forEach(this::decide);
        HistoryReport report = new LinearizabilityChecker<>(new KeyValueModel<Long>(), STEPS_PER_KEY).check(ended);
        if (report.verdict() == Verdict.NOT_LINEARIZABLE) {
            throw new Violation("ClientHistory", "S27", report.toString());
        }
        return report.verdict() == Verdict.LINEARIZABLE;
    }

    /**
     * Resolves a write with an unknown outcome, which prunes most of the search. If a read saw it, it took effect at
     * the version that the read reported. Otherwise it can be omitted, because no request is conditional.
     */
    private void decide(long request, Call write) {
        KeyValueOutput.Found<Long> found = seen.get(request);
        if (found != null) {
            ended.add(write.ends(new KeyValueOutput.Written<>(found.version()), Long.MAX_VALUE));
        }
    }
}
