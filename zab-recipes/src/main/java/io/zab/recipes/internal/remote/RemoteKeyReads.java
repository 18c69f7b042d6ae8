package io.zab.recipes.internal.remote;

import io.zab.recipes.internal.process.RecipeClient;
import io.zab.recipes.Limits;
import java.util.concurrent.CompletableFuture;
import io.zab.recipes.config.Entry;
import org.jspecify.annotations.Nullable;
import io.zab.recipes.internal.format.config.Version;
import io.zab.recipes.internal.format.Checks;
import io.zab.NotAppliedException;
import io.zab.recipes.internal.format.config.ConfigView;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.Answer;
import java.util.List;
import io.zab.recipes.internal.format.Query;
import java.util.function.Function;
import io.zab.recipes.internal.process.RecipeHost;
import java.util.Optional;
import io.zab.recipes.internal.process.config.KeyReads;

/** Reads the configuration store through a client's server. */
final class RemoteKeyReads implements KeyReads {
private final RecipeClient client;
private final SettingSubscriptions subscriptions;

RemoteKeyReads(RecipeClient client) { this.client = client; this.subscriptions = new SettingSubscriptions(client.views()); }

@Override public <T> CompletableFuture<T> read(Query query, Function<ConfigView, T> reader) {
return client.query(query, answer -> reader.apply(ConfigView.excerpt(answer)));
}

@Override public CompletableFuture<Optional<Entry>> getLocal(String key) {
return client.operation(completion -> client.runLocked(() -> client.views().fetch(new Query.Versions(key, 1), RecipeClient.onAnswer(completion, answer -> completion.complete(answer, null)))), answer -> ConfigView.excerpt((Answer) answer).get(key));
}

@Override public void follow(String key, Object setting) { client.runLocked(() -> subscriptions.add(key, setting)); }

private Answer followed(String key) {
return client.callLocked(() -> client.views().followed(new Query.Versions(key, Limits.KEY_VERSIONS)));
}

@Override public List<Version> versions(String key) {
Answer answer = followed(key);
Checks.require(answer.refusal());
return answer.all(View.KeyVersion.class).map(View.KeyVersion::version).toList();
}

@Override public boolean versionsLeadWatches() { return false; }

/** A client has no copy of the key, so giving up would yield the default. */
@Override public boolean mustAwaitFirstRead() { return client.host().notReadyReason() == null; }

/** A node that has been connected has every key, so a client that has had a server must not use the default either. */
@Override
@SuppressWarnings("ReferenceEquality") // The answer for an absent key may equal NONE.
public Runnable checkAfterFirstRead(String key) {
boolean hasConnected = client.callLocked(client.views()::zxid) != 0;
return () -> {
if (hasConnected && followed(key) == Answer.NONE) {
throw client.isClosed() ? client.closedException() : new NotAppliedException("This client has not received the setting " + Checks.quote(key)
+ ", because no server has answered. Try again, and keep settings in fields");
}
};
}

@Override public @Nullable ConfigView store() { return null; }

@Override public ConfigView.@Nullable Revision lastRevision() { return null; }

@Override public void fetchTurn(Query.Changes query, RecipeHost.Completion completion) {
client.views().fetch(query, RecipeClient.onAnswer(completion, answer -> {
View.WatchPosition reached = answer.first(View.WatchPosition.class).orElseThrow();
completion.complete(new Turn(ConfigView.excerpt(answer), reached.reset(), !reached.more()), null);
}));
}
}
