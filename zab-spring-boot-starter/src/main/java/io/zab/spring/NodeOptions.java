package io.zab.spring;

import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.recipes.CoordinationOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.util.NumberUtils;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/** Converts the properties to the options of the node and of the recipes. The library checks their ranges. */
final class NodeOptions {
    private NodeOptions() {}

    /** Reports all missing properties together, so that a first start shows everything that is needed. */
    static void requireComplete(ZabProperties properties, boolean hasTransportBean) {
        List<String> problems = new ArrayList<>();
        if (!properties.enabled()) {
            // The binder accepts "off", "no" and "0" as false, but the auto-configuration's condition does not.
            problems.add("zab.enabled must be true or false");
        }
        if (!StringUtils.hasText(properties.id()) && !properties.observer()) {
            problems.add("zab.id is missing. Set it to this node's id in zab.peers, or set zab.observer=true for a node"
                    + " that does not vote");
        }
        if (properties.observer() && Boolean.FALSE.equals(properties.dynamicMembership())) {
            problems.add("zab.observer is true, but zab.dynamic-membership is false. Observers need dynamic membership,"
                    + " so set zab.dynamic-membership=true on every node");
        }
        if (properties.peers() == null || properties.peers().isEmpty()) {
            problems.add("zab.peers is missing. List all voters, such as 1=host1:7400,2=host2:7400,3=host3:7400");
        }
        if (!StringUtils.hasText(properties.dataDir())) {
            problems.add("zab.data-dir is missing. Give this node its own directory on a local disk");
        }
        Transports.check(properties.tls(), hasTransportBean, problems);
        if ((properties.outstandingMax().requests() == null)
                != (properties.outstandingMax().size() == null)) {
            problems.add("Only one of zab.outstanding-max.requests and zab.outstanding-max.size is set. Set both");
        }
        if ((properties.snapshotEvery().transactions() == null)
                != (properties.snapshotEvery().logSize() == null)) {
            problems.add(
                    "Only one of zab.snapshot-every.transactions and zab.snapshot-every.log-size is set. Set both");
        }
        if (properties.startupTimeout().isNegative()) {
            problems.add("zab.startup-timeout is " + properties.startupTimeout() + ". Use 0s or more");
        }
        if (!problems.isEmpty()) {
            throw new PropertyException(String.join("\n", problems));
        }
    }

    /** Returns a builder with everything but the transport and the state machines. */
    static ZabNodeBuilder builder(ZabProperties properties) {
        ZabNodeBuilder builder = ZabNode.builder()
                .peers(String.join(",", Objects.requireNonNull(properties.peers())))
                .dataDir(path("zab.data-dir", Objects.requireNonNull(properties.dataDir())))
                .timeouts(timeouts(properties.timeouts()))
                .waitForRoom(properties.waitForRoom());
        ifSet(id(properties.id()), builder::id);
        if (properties.observer()) {
            builder.observer();
        }
        if (Boolean.TRUE.equals(properties.dynamicMembership())) {
            builder.dynamicMembership();
        }
        ifSet(properties.cluster(), builder::cluster);
        if (properties.joinOnly()) {
            builder.joinOnly();
        }
        // Manifests often pass an empty value for the first start.
        if (StringUtils.hasText(properties.clusterId())) {
            builder.clusterId(Objects.requireNonNull(properties.clusterId()));
        }
        ifSet(properties.bootstrapWait(), builder::bootstrapWait);
        ifSet(properties.priority(), builder::priority);
        ifSet(properties.proposeTimeout(), builder::proposeTimeout);
        ifSet(properties.payloadMax(), size -> builder.payloadBytesMax(intBytes("zab.payload-max", size)));
        ifSet(properties.memoryBudget(), size -> builder.memoryBudget(size.toBytes()));
        ifSet(properties.segmentSize(), size -> builder.segmentBytes(size.toBytes()));
        ifSet(properties.diskReserve(), size -> builder.diskReserve(size.toBytes()));
        ZabProperties.OutstandingMax outstanding = properties.outstandingMax();
        if (outstanding.requests() != null && outstanding.size() != null) {
            builder.outstandingMax(outstanding.requests(), outstanding.size().toBytes());
        }
        ZabProperties.SnapshotEvery snapshots = properties.snapshotEvery();
        if (snapshots.transactions() != null && snapshots.logSize() != null) {
            builder.snapshotEvery(snapshots.transactions(), snapshots.logSize().toBytes());
        }
        return builder;
    }

    static CoordinationOptions recipes(ZabProperties.Recipes recipes) {
        CoordinationOptions options = CoordinationOptions.defaults().releaseOnDisconnect(recipes.releaseOnDisconnect());
        Duration lease = recipes.lease();
        return lease == null ? options : PropertyException.naming("zab.recipes.lease", () -> options.lease(lease));
    }

    /**
     * Converts a property to a path. Spring's own conversion would prefer a class path resource of that name. Spring
     * also keeps an unresolved placeholder as text, which would start the node on a new, empty directory.
     */
    static Path path(String property, String value) {
        if (value.contains("${")) {
            throw new PropertyException(property + " is \"" + value + "\". Define the value of its placeholder");
        }
        if (value.startsWith("classpath:") || value.startsWith("file:")) {
            throw new PropertyException(property + " is \"" + value + "\". Use a file system path without a prefix");
        }
        return PropertyException.naming(property, () -> Path.of(value));
    }

    static <T> void ifSet(@Nullable T value, Consumer<T> setter) {
        if (value != null) {
            setter.accept(value);
        }
    }

    private static @Nullable Integer id(@Nullable String text) {
        if (text == null || text.isBlank()) {
            return null;
        }
        try {
            return NumberUtils.parseNumber(text, Integer.class);
        } catch (NumberFormatException e) {
            throw new PropertyException(
                    "zab.id is \"" + text + "\". Use this node's number in zab.peers, or no id on an observer", e);
        }
    }

    private static Timeouts timeouts(ZabProperties.Timeouts set) {
        Timeouts defaults = Timeouts.defaults();
        return new Timeouts(
                Objects.requireNonNullElse(set.heartbeat(), defaults.heartbeat()),
                Objects.requireNonNullElse(set.follower(), defaults.followerTimeout()),
                Objects.requireNonNullElse(set.leader(), defaults.leaderTimeout()));
    }

    private static int intBytes(String property, DataSize size) {
        int bytes = (int) size.toBytes();
        if (bytes != size.toBytes()) {
            throw new PropertyException(property + " is " + size + ", which is out of range. Use at most 16MB");
        }
        return bytes;
    }
}
