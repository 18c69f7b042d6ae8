package io.zab.recipes.internal.remote;

import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.config.ConfigView;
import io.zab.recipes.internal.format.config.Version;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.config.KeyReads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the configuration store through a client's server. */
final class RemoteKeyReads implements KeyReads {
    private final RemoteHost host;
    private final RecipeProcess process;
    private final SettingSubscriptions subscriptions;

    RemoteKeyReads(RemoteHost host) {
        this.host = host;
        this.process = host.process();
        this.subscriptions = new SettingSubscriptions(process.views());
    }

    @Override
    public <T> CompletableFuture<T> read(Query query, Function<ConfigView, T> reader) {
        return process.query(query, answer -> reader.apply(ConfigView.excerpt(answer)));
    }

    @Override
    public <T> CompletableFuture<T> getLocal(String key, Function<ConfigView, T> reader) {
        return process.operation(
                completion -> process.runLocked(() -> process.views()
                        .fetch(
                                new Query.Versions(key, 1),
                                RecipeProcess.onAnswer(completion, answer -> completion.complete(answer, null)))),
                answer -> reader.apply(ConfigView.excerpt((Answer) answer)));
    }

    @Override
    public void follow(String key, Object setting) {
        process.runLocked(() -> subscriptions.add(key, setting));
    }

    private Answer followed(String key) {
        return process.callLocked(() -> process.views().followed(new Query.Versions(key, Limits.KEY_VERSIONS)));
    }

    @Override
    public List<Version> versions(String key) {
        Answer answer = followed(key);
        Checks.require(answer.refusal());
        return answer.all(View.KeyVersion.class).map(View.KeyVersion::version).toList();
    }

    @Override
    public boolean versionsLeadWatches() {
        return false;
    }

    /** A client has no copy of the key, so giving up would fail the call. */
    @Override
    public boolean mustAwaitFirstRead() {
        return process.host().notReadyReason() == null;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // The answer for an absent key may equal NONE.
    public boolean hasReceived(String key) {
        return followed(key) != Answer.NONE;
    }

    @Override
    public @Nullable ConfigView store() {
        return null;
    }

    @Override
    public ConfigView.@Nullable Revision lastRevision() {
        return null;
    }

    /** It has no deadline, because a large reset that was asked for again would only take longer. */
    @Override
    public void fetchTurn(Query.Changes query, RecipeHost.Completion completion) {
        var onAnswer = RecipeProcess.onAnswer(completion, answer -> completion.complete(turnIn(answer), null));
        host.followed.whenActive(
                new Query.Prefix(query.name()), () -> host.reads.ask(query, false, RecipeHost.NEVER, onAnswer));
    }

    private static Object turnIn(Answer answer) {
        return answer.first(View.WatchPosition.class)
                .<Object>map(reached -> new Turn(ConfigView.excerpt(answer), reached.reset(), !reached.more()))
                .orElse(Refusal.invalid("the server sent no position for the watch"));
    }
}
