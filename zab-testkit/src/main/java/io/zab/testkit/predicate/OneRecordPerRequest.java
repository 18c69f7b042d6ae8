package io.zab.testkit.predicate;

import io.zab.message.LogRecord;
import io.zab.testkit.model.ModelBatch;
import io.zab.testkit.model.ModelPeer;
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
    private record Place(ModelBatch batch, long sequence) {}

    private final Map<Process, List<Place>> places = new LinkedHashMap<>();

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
        List<Place> before =
                places.computeIfAbsent(new Process(record.peer(), record.incarnation()), key -> new ArrayList<>());
        long last = 0;
        for (int i = before.size() - 1; i >= 0 && last == 0; i--) {
            Place place = before.get(i);
            if (place.batch == batch || leader.asked().contains(place.batch)) {
                last = place.sequence;
            }
        }
        check(
                record.sequence() == last + 1,
                "%s creates %s, but that process's last sequence number in this history is %d",
                leader,
                record,
                last);
        before.add(new Place(batch, record.sequence()));
    }
}
