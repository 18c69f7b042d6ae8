package io.zab.recipes.internal.state.lock;

import io.zab.Codec;
import io.zab.recipes.internal.format.Kind;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** Stores a request as mount version 1 did. If it has a grant time, its weight is negated and that time follows. */
final class RequestCodec implements Codec<LockState.Request> {
    private record Stored(Kind kind, String name, int capacity, int weight, long order, long token) {}

    private final Codec<Stored> stored = Codec.records(Stored.class);

    @Override
    public void write(LockState.Request request, DataOutput out) throws IOException {
        boolean timed = request.grantedAt() != 0;
        int weight = timed ? -request.weight() : request.weight();
        stored.write(
                new Stored(
                        request.kind(), request.name(), request.capacity(), weight, request.order(), request.token()),
                out);
        if (timed) {
            out.writeLong(request.grantedAt());
        }
    }

    @Override
    public LockState.Request read(DataInput in) throws IOException {
        Stored row = stored.read(in);
        long grantedAt = row.weight < 0 ? in.readLong() : 0;
        return new LockState.Request(
                row.kind, row.name, row.capacity, Math.abs(row.weight), row.order, row.token, grantedAt);
    }
}
