package io.zab.recipes.internal.state;

import io.zab.Codec;
import io.zab.collect.PersistentMap;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.InstanceCommand;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What each process reports about itself to operators. A part of mount version 4. No rule depends on it. The rows are not
 * charged, because a full cluster must still show its instances.
 */
public final class Instances extends RecipeState<InstanceCommand> {

    /** @param since the leader's time at the process's first description */
    public record Instance(InstanceCommand.Describe description, long since) {}

    private final Table<Long, Instance> byPeer = new Table<>(Codec.longs(), Codec.records(Instance.class), (_, _) -> 0);

    Instances(ReplicatedState state) {
        super(state, InstanceCommand.class);
    }

    public PersistentMap<Long, Instance> byPeer() {
        return byPeer.rows();
    }

    public InstanceCommand.@Nullable Describe of(long peer) {
        Instance instance = byPeer.get(peer);
        return instance == null ? null : instance.description();
    }

    @Override
    protected Result apply(InstanceCommand command) {
        return switch (command) {
            case InstanceCommand.Describe next -> describe(next);
            case InstanceCommand.Forget(int peer) -> Result.of(forget(peer));
        };
    }

    boolean forget(long peer) {
        return byPeer.remove(peer) != null;
    }

    private Result describe(InstanceCommand.Describe next) {
        Stream<String> texts = Stream.concat(
                Stream.of(next.application(), next.namespace(), next.host(), next.version()),
                next.rejections().stream().flatMap(each -> Stream.of(each.key(), each.error())));
        if (next.rejections().size() > InstanceCommand.REJECTIONS_MAX
                || texts.anyMatch(text -> text.length() > Limits.NAME_BYTES)) {
            return Refusal.invalid("the description of this instance is too long");
        }
        long peer = state.proposer();
        Instance known = byPeer.get(peer);
        long since = known != null && known.description().process() == next.process()
                ? known.since()
                : state.leaderTimeMillis();
        byPeer.put(peer, new Instance(next, since));
        return Result.TRUE;
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(byPeer);
    }
}
