package io.zab.testkit.internal.invariant.cluster;

import io.zab.message.LogRecord;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A2, A4, A5, A7: in every history, the requests of one process appear once each, in order and without gaps. A resend
 * barrier that is too early would cause a duplicate. A lost request would leave a gap that blocks all later ones.
 */
final class OneRecordPerRequest extends Predicate {
    private record Process(int peer, long incarnation) {}

    /** The position of a request. Positions are listed in creation order across all histories. */
    private record Position(ModelBatch batch, long sequence) {}

    private final Map<Process, List<Position>> positions = new LinkedHashMap<>();

    OneRecordPerRequest() {
        super("A2, A4, A5, A7");
    }

    @Override
    public void broadcast(ModelPeer leader, ModelBatch batch) {
        if (batch.ofClients()) {
            batch.batch().forEach(record -> {
                if (record.sequence() > 0) {
                    follows(leader, batch, record);
                }
            });
        }
    }

    private void follows(ModelPeer leader, ModelBatch batch, LogRecord record) {
        List<Position> before =
                positions.computeIfAbsent(new Process(record.peer(), record.incarnation()), _ -> new ArrayList<>());
        long last = 0;
        for (int i = before.size() - 1; i >= 0 && last == 0; i--) {
            Position position = before.get(i);
            if (position.batch == batch || leader.submitted().contains(position.batch)) {
                last = position.sequence;
            }
        }
        check(
                record.sequence() == last + 1,
                "%s creates %s, but that process's last sequence number in this history is %d",
                leader,
                record,
                last);
        before.add(new Position(batch, record.sequence()));
    }
}
