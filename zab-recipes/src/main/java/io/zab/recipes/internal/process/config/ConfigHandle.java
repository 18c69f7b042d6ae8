package io.zab.recipes.internal.process.config;

import io.zab.Codec;
import io.zab.NotAppliedException;
import io.zab.concurrent.ZabFuture;
import io.zab.recipes.Hold;
import io.zab.recipes.Limits;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Registration;
import io.zab.recipes.config.Setting;
import io.zab.recipes.config.Txn;
import io.zab.recipes.config.TxnResult;
import io.zab.recipes.config.Watch;
import io.zab.recipes.config.Watcher;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.ConfigCommand;
import io.zab.recipes.internal.format.command.ConfigCommand.Operation;
import io.zab.recipes.internal.format.command.PlainPut;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.config.ConfigView;
import io.zab.recipes.internal.process.Lease;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.SessionHold;
import io.zab.recipes.internal.process.SessionTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The configuration store of one process. Any thread. */
public final class ConfigHandle implements ConfigStore {
    private final RecipeProcess process;
    final KeyReads keys;
    private final Watches watches;
    private final Registrations registrations;
    private final LiveSetting.FirstReads firstReads = new LiveSetting.FirstReads();
    /** Later ephemeral writes must not overtake these. Guarded by the monitor. */
    private int commitsAwaitingSession;

    public ConfigHandle(RecipeProcess process) {
        this.process = process;
        this.keys = process.views().keys();
        this.watches = new Watches(process, keys);
        this.registrations = new Registrations(process);
    }

    @Override
    public CompletableFuture<Optional<Entry>> get(String key) {
        return read(Checks.name("key", key), new Query.Versions(key, 1), view -> view.get(key));
    }

    @Override
    public CompletableFuture<Optional<Entry>> getLocal(String key) {
        Refusal refusal = Checks.name("key", key);
        if (refusal != null || process.isClosed()) {
            return ZabFuture.failed(refusal != null ? refusal.toException() : process.closedException());
        }
        return keys.getLocal(key, view -> view.get(key));
    }

    @Override
    public CompletableFuture<List<Entry>> list(String prefix, String afterKey, int max) {
        Objects.requireNonNull(prefix, "prefix");
        Objects.requireNonNull(afterKey, "afterKey");
        return read(
                Checks.range("max", max, 1, Limits.PAGE_ENTRIES),
                new Query.Entries(prefix, afterKey, max),
                view -> view.list(prefix, afterKey, max));
    }

    @Override
    public CompletableFuture<List<Entry>> history(String key) {
        return read(Checks.name("key", key), new Query.Versions(key, Limits.KEY_VERSIONS), view -> view.history(key));
    }

    /** See {@link KeyReads#read}. */
    <T> CompletableFuture<T> read(@Nullable Refusal refusal, Query query, Function<ConfigView, T> reader) {
        return refusal != null ? ZabFuture.failed(refusal.toException()) : keys.read(query, reader);
    }

    @Override
    public CompletableFuture<Long> put(String key, byte[] value) {
        Refusal refusal = Checks.first(Checks.name("key", key), Checks.value(value));
        if (refusal != null) {
            return ZabFuture.failed(refusal.toException());
        }
        if (registrations.has(key)) {
            return commit(List.of(new Operation.Put(key, value, false)), Long.class::cast);
        }
        byte[] record = PlainPut.encode(key, value);
        return process.operation(completion -> process.proposeOrWait(record, completion), Long.class::cast);
    }

    @Override
    public CompletableFuture<Boolean> delete(String key) {
        return commit(List.of(new Operation.Delete(key)), revision -> (Long) revision != 0);
    }

    @Override
    public CompletableFuture<Boolean> compareAndSet(String key, long revision, byte[] value) {
        return commit(
                List.of(new Operation.IfRevision(key, revision), new Operation.Put(key, value, false)),
                Long.class::isInstance);
    }

    @Override
    public CompletableFuture<Boolean> rollback(String key, long toRevision, long expectedRevision) {
        Refusal refusal = Checks.name("key", key);
        if (refusal == null && registrations.has(key)) {
            return ZabFuture.failed(new NotAppliedException("Not applied: this process has registered the key "
                    + Checks.quote(key) + ", and a rollback would make it permanent. Use Registration.update"));
        }
        return process.submit(
                refusal, new ConfigCommand.Rollback(key, toRevision, expectedRevision), Long.class::isInstance);
    }

    private <T> CompletableFuture<T> commit(List<Operation> operations, Function<Object, T> mapping) {
        Refusal refusal = ConfigCommand.check(operations);
        if (refusal == null && operations.stream().anyMatch(this::putsRegisteredKey)) {
            List<Operation> ephemeral = operations.stream()
                    .map(each -> each instanceof Operation.Put put && putsRegisteredKey(put)
                            ? new Operation.Put(put.key(), put.value().clone(), true)
                            : each)
                    .toList();
            return process.operation(
                    completion -> commitInSession(ephemeral, registrations.adopting(ephemeral, completion)), mapping);
        }
        if (refusal != null
                || operations.stream().noneMatch(each -> each instanceof Operation.Put put && put.ephemeral())) {
            return process.submit(refusal, new ConfigCommand.Commit(0, operations), mapping);
        }
        return process.operation(completion -> commitInSession(operations, completion), mapping);
    }

    private boolean putsRegisteredKey(Operation operation) {
        return operation instanceof Operation.Put put && registrations.has(put.key());
    }

    private void commitInSession(List<Operation> operations, RecipeHost.Completion completion) {
        LongFunction<byte[]> record = session -> Records.encode(new ConfigCommand.Commit(session, operations));
        Optional<Lease> usable = process.callLocked(() -> {
            Lease lease = commitsAwaitingSession > 0 ? null : process.session().usableLease();
            if (lease == null) {
                commitsAwaitingSession++;
                SessionTask.run(
                        process,
                        session -> {
                            boolean proposed = process.tryPropose(record.apply(session), completion);
                            commitsAwaitingSession -= proposed ? 1 : 0;
                            return proposed;
                        },
                        failure -> {
                            commitsAwaitingSession--;
                            completion.complete(null, failure);
                        });
            }
            return Optional.ofNullable(lease);
        });
        usable.ifPresent(lease -> process.proposeOrWait(record.apply(lease.session()), completion));
    }

    @Override
    public Txn txn() {
        return txn(key -> Objects.requireNonNull(key, "key"));
    }

    Txn txn(Function<String, String> fullKey) {
        return new Builder(fullKey);
    }

    @Override
    public Watch watch(String prefix, Watcher watcher) {
        return watches.add(prefix, OptionalLong.empty(), watcher);
    }

    @Override
    public Watch watch(String prefix, long afterRevision, Watcher watcher) {
        Checks.require(Checks.range("afterRevision", afterRevision, 0, Long.MAX_VALUE - 1));
        return watches.add(prefix, OptionalLong.of(afterRevision), watcher);
    }

    @Override
    public Registration register(String key, byte[] value) {
        Checks.require(Checks.first(Checks.name("key", key), Checks.value(value)));
        return registrations.add(key, value.clone());
    }

    @Override
    public <T> Setting<T> setting(String key, Codec<T> codec, T defaultValue) {
        Checks.require(Checks.name("key", key));
        LiveSetting<T> setting = new LiveSetting<>(this, firstReads, key, codec, defaultValue);
        keys.follow(key, setting);
        return setting;
    }

    String fullKey(Namespace namespace, String key) {
        return process.fullName(namespace, key);
    }

    void reportRejection(String key, long revision, String error) {
        process.runLocked(() -> process.description().onSettingRejected(key, revision, error));
    }

    /** Throws unless this process knows the key's value, or that it has none. */
    void requireKnown(String key, String otherwiseBecause) {
        if (!process.host().hasCaughtUp() || !keys.hasReceived(key)) {
            process.requireOpen();
            throw new NotAppliedException("This process has not received the setting " + Checks.quote(key)
                    + " yet. Try again when it is ready. Cause: " + otherwiseBecause);
        }
    }

    boolean isSuspended() {
        return process.host().isSuspended();
    }

    private final class Builder implements Txn {
        private final List<Operation> operations = new ArrayList<>();
        private final List<Hold> holds = new ArrayList<>();
        private final Function<String, String> fullKey;

        Builder(Function<String, String> fullKey) {
            this.fullKey = fullKey;
        }

        private Txn add(Operation operation) {
            operations.add(operation);
            return this;
        }

        @Override
        public Txn ifRevision(String key, long revision) {
            return add(new Operation.IfRevision(fullKey.apply(key), revision));
        }

        @Override
        public Txn ifAbsent(String key) {
            return ifRevision(key, 0);
        }

        @Override
        public Txn ifHeld(Hold hold) {
            if (!(Objects.requireNonNull(hold, "hold") instanceof SessionHold own) || !own.belongsTo(process)) {
                throw new IllegalArgumentException(
                        hold + " belongs to another Coordination. Use the store of the node that holds it");
            }
            holds.add(hold);
            return add(new Operation.IfHeld(own.claim(), own.item(), own.token()));
        }

        @Override
        public Txn put(String key, byte[] value) {
            return add(new Operation.Put(fullKey.apply(key), value.clone(), false));
        }

        @Override
        public Txn putEphemeral(String key, byte[] value) {
            return add(new Operation.Put(fullKey.apply(key), value.clone(), true));
        }

        @Override
        public Txn delete(String key) {
            return add(new Operation.Delete(fullKey.apply(key)));
        }

        @Override
        public CompletableFuture<TxnResult> commit() {
            if (!holds.stream().allMatch(Hold::isValid)) {
                // Fail locally: the invalid hold's release may still be queued, so the replicated state could show it
                // as held.
                return process.operation(completion -> completion.complete(false, null), Builder::result);
            }
            return ConfigHandle.this.commit(List.copyOf(operations), Builder::result);
        }

        private static TxnResult result(Object result) {
            return result instanceof Long revision ? new TxnResult(true, revision) : new TxnResult(false, 0);
        }
    }
}
