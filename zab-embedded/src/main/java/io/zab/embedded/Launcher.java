package io.zab.embedded;

import io.zab.DataDirectoryException;
import io.zab.StartException;
import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.transport.Transport;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/** Starts a node from {@code zab.*} keys. The library checks the ranges of their values. */
final class Launcher {
    private final Values values;
    private final ZabNodeBuilder builder = ZabNode.builder();

    private Launcher(Map<String, String> source) {
        this.values = new Values(source);
    }

    static Zab start(Map<String, String> source, Consumer<ZabNodeBuilder> setup) {
        return new Launcher(source).start(setup);
    }

    private Zab start(Consumer<ZabNodeBuilder> setup) {
        refuseSpringKeys();
        setNodeOptions();
        setLimits();
        Coordination recipes = Coordination.create(recipeOptions());
        NettyTransport.Builder network = transportOptions();
        Duration wait = values.duration(Key.STARTUP_TIMEOUT).orElse(Duration.ZERO);
        if (wait.isNegative()) {
            values.report(Key.STARTUP_TIMEOUT + " is " + wait + ". Use 0s or more");
        }
        boolean standalone = values.flag(Key.STANDALONE, false);
        if (standalone) {
            refuseClusterKeys();
        } else {
            setSecurity(network);
            setMembership();
        }
        values.requireValid();
        setup.accept(builder.mount(recipes.mount()));
        try {
            return standalone ? Zab.of(Standalone.start(builder), recipes) : join(recipes, network.build(), wait);
        } catch (StartException e) {
            throw withKeys(e);
        }
    }

    private Zab join(Coordination recipes, Transport transport, Duration wait) {
        Zab zab;
        try {
            zab = new Zab(builder.transport(transport).start(), recipes, transport);
        } catch (RuntimeException | Error e) {
            transport.close();
            throw e;
        }
        try {
            if (!wait.isZero()) {
                zab.node().awaitMountsActive(wait);
            }
            return zab;
        } catch (TimeoutException e) {
            zab.close();
            throw new StartException(
                    Key.STARTUP_TIMEOUT + " of " + wait.toMillis() + " ms has passed: " + e.getMessage()
                            + "\nStart the other nodes at the same time, or remove the key to start without waiting",
                    e);
        } catch (InterruptedException e) {
            zab.close();
            Thread.currentThread().interrupt();
            throw new StartException("The thread was interrupted while it waited for the node to become ready", e);
        } catch (RuntimeException e) {
            zab.close();
            throw e;
        }
    }

    private static StartException withKeys(StartException failure) {
        String original = String.valueOf(failure.getMessage());
        String message = PropertyNames.replaceOptions(original);
        if (failure instanceof DataDirectoryException) {
            return new DataDirectoryException(Key.DATA_DIR + " cannot be used: " + message, failure);
        }
        if (original.contains(" cannot use TLS: ")) {
            message = Key.TLS_SHARED_KEY + " is invalid: " + message;
        } else if (original.contains(" cannot listen on ")) {
            message += "\nThe address comes from " + Key.PEERS + ", unless " + Key.BIND_HOST + " or " + Key.BIND_PORT
                    + " overrides it";
        }
        return message.equals(original) ? failure : new StartException(message, failure);
    }

    private void refuseSpringKeys() {
        if (!values.flag(Key.ENABLED, true)) {
            values.report(Key.ENABLED + "=false works only in Spring Boot. Remove it, or do not start zab");
        }
        if (values.has(Key.TLS_BUNDLE)) {
            values.report(Key.TLS_BUNDLE + " works only in Spring Boot. Use " + Key.TLS_SHARED_KEY);
        }
        if (values.has(Key.RECIPE_NAMES)) {
            values.report(Key.RECIPE_NAMES + " works only in Spring Boot. Pass the names to zab-micrometer's binder");
        }
    }

    /** Each of these keys shows that the node was meant to have peers. */
    private void refuseClusterKeys() {
        for (Key key : List.of(Key.PEERS, Key.CLUSTER_ID)) {
            refuseWithStandalone(key, values.has(key));
        }
        for (Key key : List.of(Key.OBSERVER, Key.JOIN_ONLY, Key.DYNAMIC_MEMBERSHIP)) {
            refuseWithStandalone(key, values.flag(key, false));
        }
        refuseWithStandalone(Key.TLS_SHARED_KEY, values.flag(Key.TLS_ENABLED, true) && values.has(Key.TLS_SHARED_KEY));
        refuseWithStandalone(Key.ID, values.integer(Key.ID).orElse(Standalone.ID) != Standalone.ID);
    }

    private void refuseWithStandalone(Key key, boolean isSet) {
        if (isSet) {
            values.report(Key.STANDALONE + " is true, but " + key + " describes a cluster. Remove one of the two");
        }
    }

    private void setMembership() {
        boolean observer = values.flag(Key.OBSERVER, false);
        if (observer) {
            builder.observer();
            if (!values.flag(Key.DYNAMIC_MEMBERSHIP, true)) {
                values.report(Key.OBSERVER + " is true, but " + Key.DYNAMIC_MEMBERSHIP + " is false. Observers need"
                        + " dynamic membership, so set it to true on every node");
            }
        }
        if (values.flag(Key.DYNAMIC_MEMBERSHIP, false)) {
            builder.dynamicMembership();
        }
        if (values.flag(Key.JOIN_ONLY, false)) {
            builder.joinOnly();
        }
        values.text(Key.CLUSTER_ID).ifPresent(builder::clusterId);
        values.integer(Key.ID).ifPresent(builder::id);
        String peers = values.text(Key.PEERS).orElse(null);
        if (peers == null) {
            values.report(Key.PEERS + " is missing. List all voters, such as 1=host1:7400,2=host2:7400,3=host3:7400,"
                    + " or set " + Key.STANDALONE + "=true if this is the only instance");
            return;
        }
        builder.peers(peers);
        if (!observer && !values.has(Key.ID)) {
            try {
                builder.id(OwnId.find(peers));
            } catch (StartException e) {
                values.report(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Requires an explicit choice, so that a forgotten key never results in plaintext links. */
    private void setSecurity(NettyTransport.Builder network) {
        boolean allowPlaintext = values.flag(Key.TLS_ALLOW_PLAINTEXT, false);
        if (!values.flag(Key.TLS_ENABLED, true)) {
            return;
        }
        if (!values.has(Key.TLS_SHARED_KEY)) {
            values.report(Key.TLS_SHARED_KEY + " is missing. Set it, or set " + Key.TLS_ENABLED
                    + "=false for links that are neither encrypted nor authenticated");
        }
        apply(
                Key.TLS_SHARED_KEY,
                values::path,
                file -> network.tls(Tls.sharedKey(file)).allowPlaintext(allowPlaintext));
    }

    private void setNodeOptions() {
        if (!values.has(Key.DATA_DIR)) {
            values.report(Key.DATA_DIR + " is missing. Give this node its own directory on a local disk");
        }
        values.path(Key.DATA_DIR).ifPresent(builder::dataDir);
        values.textOrEmpty(Key.CLUSTER).ifPresent(builder::cluster);
        values.duration(Key.BOOTSTRAP_WAIT).ifPresent(builder::bootstrapWait);
        values.integer(Key.PRIORITY).ifPresent(builder::priority);
        values.duration(Key.PROPOSE_TIMEOUT).ifPresent(builder::proposeTimeout);
        Timeouts defaults = Timeouts.defaults();
        builder.timeouts(new Timeouts(
                values.duration(Key.HEARTBEAT).orElse(defaults.heartbeat()),
                values.duration(Key.FOLLOWER_TIMEOUT).orElse(defaults.followerTimeout()),
                values.duration(Key.LEADER_TIMEOUT).orElse(defaults.leaderTimeout())));
    }

    private void setLimits() {
        apply(Key.PAYLOAD_MAX, values::bytes, bytes -> {
            if (bytes.intValue() != bytes) {
                throw new IllegalArgumentException(bytes + " bytes are out of range. Use at most 16MB");
            }
            builder.payloadBytesMax(bytes.intValue());
        });
        values.bytes(Key.MEMORY_BUDGET).ifPresent(builder::memoryBudget);
        values.bytes(Key.SEGMENT_SIZE).ifPresent(builder::segmentBytes);
        values.bytes(Key.DISK_RESERVE).ifPresent(builder::diskReserve);
        builder.waitForRoom(values.flag(Key.WAIT_FOR_ROOM, false));
        requireBothOrNeither(Key.OUTSTANDING_REQUESTS, Key.OUTSTANDING_SIZE);
        values.integer(Key.OUTSTANDING_REQUESTS)
                .ifPresent(requests ->
                        values.bytes(Key.OUTSTANDING_SIZE).ifPresent(bytes -> builder.outstandingMax(requests, bytes)));
        requireBothOrNeither(Key.SNAPSHOT_TRANSACTIONS, Key.SNAPSHOT_LOG_SIZE);
        values.count(Key.SNAPSHOT_TRANSACTIONS)
                .ifPresent(transactions -> values.bytes(Key.SNAPSHOT_LOG_SIZE)
                        .ifPresent(bytes -> builder.snapshotEvery(transactions, bytes)));
    }

    private void requireBothOrNeither(Key one, Key other) {
        if (values.has(one) != values.has(other)) {
            values.report("Only one of " + one + " and " + other + " is set. Set both");
        }
    }

    private CoordinationOptions recipeOptions() {
        CoordinationOptions options =
                CoordinationOptions.defaults().releaseOnDisconnect(values.flag(Key.RELEASE_ON_DISCONNECT, false));
        try {
            return values.duration(Key.LEASE).map(options::lease).orElse(options);
        } catch (IllegalArgumentException e) {
            values.report(Key.LEASE + " is invalid: " + e.getMessage());
            return options;
        }
    }

    private NettyTransport.Builder transportOptions() {
        NettyTransport.Builder network = NettyTransport.builder();
        apply(Key.BIND_HOST, values::text, network::bindHost);
        apply(Key.BIND_PORT, values::integer, network::bindPort);
        apply(Key.THREADS, values::integer, network::threads);
        apply(Key.QUEUE_MAX, values::bytes, network::queueBytesMax);
        return network;
    }

    /** Calls a setter that checks its argument at once. */
    private <T> void apply(Key key, Function<Key, Optional<T>> reader, Consumer<T> setter) {
        try {
            reader.apply(key).ifPresent(setter);
        } catch (IllegalArgumentException | StartException e) {
            values.report(key + " is invalid: " + e.getMessage());
        }
    }
}
