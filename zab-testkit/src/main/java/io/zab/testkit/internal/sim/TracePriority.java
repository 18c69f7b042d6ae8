package io.zab.testkit.internal.sim;

import io.zab.message.Message;
import io.zab.message.StoreOp;
import io.zab.protocol.Mark;
import io.zab.storage.StorageMark;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The importance of a trace line, used to condense a trace. The most important comes first. */
enum TracePriority {
    /** Faults, process starts and exits, and role changes. */
    STATE_CHANGE,
    /** Failover steps and log changes. */
    STEP,
    MESSAGE,
    DETAIL;

    /** The number of final lines that are always kept. */
    private static final int LAST = 20;

    static TracePriority of(@Nullable String verb, @Nullable Object detail) {
        if (detail instanceof Message) {
            return verb != null && verb.startsWith("drop") ? DETAIL : MESSAGE;
        } else if (detail instanceof StoreOp) {
            return STEP;
        } else if (detail instanceof Mark || detail instanceof StorageMark || verb == null) {
            return DETAIL;
        }
        return switch (verb) {
            case "FAULT",
                    "TARGET",
                    "HEAL",
                    "QUORUM LOSS",
                    "CHANGE",
                    "CHANGED",
                    "OBSERVER",
                    "LEVEL",
                    "role",
                    "starts",
                    "is killed",
                    "loses power",
                    "crashes",
                    "is closed" -> STATE_CHANGE;
            case "storage failed",
                    "crashes while it starts",
                    "stays",
                    "flaps",
                    "restored",
                    "clock",
                    "is rolled back",
                    "NO GUARANTEES",
                    "cannot start",
                    "disk",
                    "state machine failed" -> STATE_CHANGE;
            case "step", "transfer", "wrote snapshot" -> STEP;
            default -> DETAIL;
        };
    }

    /** Selects at most {@code count} lines to keep. */
    static List<Boolean> choose(List<TracePriority> lines, int count) {
        List<Boolean> chosen = new ArrayList<>(Collections.nCopies(lines.size(), false));
        int left = count;
        for (int i = lines.size() - 1; i >= 0 && i >= lines.size() - LAST && left > 0; i--) {
            chosen.set(i, true);
            left--;
        }
        for (TracePriority weight : values()) {
            for (int i = lines.size() - 1; i >= 0 && left > 0; i--) {
                if (lines.get(i) == weight && !chosen.get(i)) {
                    chosen.set(i, true);
                    left--;
                }
            }
        }
        return chosen;
    }
}
