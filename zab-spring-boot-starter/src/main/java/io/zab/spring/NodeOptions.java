package io.zab.spring;

import io.zab.StartException;
import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.embedded.OwnId;
import io.zab.embedded.Standalone;
import io.zab.recipes.CoordinationOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.util.NumberUtils;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/** Converts the properties to the options of the node and of the recipes. The library checks their ranges. */
final class NodeOptions {
    private static final String STANDALONE_DIRECTORY = "zab-data";

    private NodeOptions() {}

    /** Reports all missing properties together, so that a first start shows everything that is needed. */
    static void requireComplete(ZabProperties properties, boolean hasTransportBean) {
        List<String> problems = new ArrayList<>();
        if (!properties.enabled()) {
            // The binder accepts "off", "no" and "0" as false, but the auto-configuration's condition does not.
            problems.add("zab.enabled must be true or false");
        }
        if (properties.standalone()) {
            checkStandalone(properties, problems);
        } else {
            checkMember(properties, hasTransportBean, problems);
        }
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

    private static void checkMember(ZabProperties properties, boolean hasTransportBean, List<String> problems) {
        if (properties.observer() && Boolean.FALSE.equals(properties.dynamicMembership())) {
            problems.add("zab.observer is true, but zab.dynamic-membership is false. Observers need dynamic membership,"
                    + " so set zab.dynamic-membership=true on every node");
        }
        if (peers(properties).isEmpty()) {
            problems.add("zab.peers is missing. List all voters, such as 1=host1:7400,2=host2:7400,3=host3:7400,"
                    + " or set zab.standalone=true if this is the only instance");
        }
        if (!StringUtils.hasText(properties.dataDir())) {
            problems.add("zab.data-dir is missing. Give this node its own directory on a local disk");
        }
        Transports.check(properties.tls(), hasTransportBean, problems);
    }

    /** Each of these properties shows that there are other instances, each of which would grant every lock. */
    private static void checkStandalone(ZabProperties properties, List<String> problems) {
        BiConsumer<String, Boolean> refuse = (property, isSet) -> {
            if (isSet) {
                problems.add("zab.standalone is true, but " + property + " describes a cluster. Remove one of the two");
            }
        };
        refuse.accept("zab.peers", !peers(properties).isEmpty());
        refuse.accept("zab.observer", properties.observer());
        refuse.accept("zab.id", Objects.requireNonNullElse(id(properties.id()), Standalone.ID) != Standalone.ID);
        refuse.accept("zab.cluster-id", StringUtils.hasText(properties.clusterId()));
        refuse.accept("zab.join-only", properties.joinOnly());
        refuse.accept("zab.dynamic-membership", Boolean.TRUE.equals(properties.dynamicMembership()));
        ZabProperties.Tls tls = properties.tls();
        refuse.accept("zab.tls.shared-key", tls.enabled() && StringUtils.hasText(tls.sharedKey()));
        refuse.accept("zab.tls.bundle", tls.enabled() && StringUtils.hasText(tls.bundle()));
    }

    /** Returns a builder with everything but the transport and the state machines. */
    static ZabNodeBuilder builder(ZabProperties properties) {
        ZabNodeBuilder builder = ZabNode.builder()
                .dataDir(path("zab.data-dir", dataDir(properties)))
                .timeouts(timeouts(properties.timeouts()))
                .waitForRoom(properties.waitForRoom());
        if (!properties.standalone()) {
            builder.peers(peers(properties));
            ifSet(idOrOwnEntry(properties), builder::id);
        }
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

    private static String peers(ZabProperties properties) {
        return properties.peers() == null ? "" : String.join(",", properties.peers());
    }

    /** Only a standalone node gets here without a directory. */
    private static String dataDir(ZabProperties properties) {
        String directory = properties.dataDir();
        return directory == null || directory.isBlank() ? STANDALONE_DIRECTORY : directory;
    }

    private static @Nullable Integer idOrOwnEntry(ZabProperties properties) {
        Integer id = id(properties.id());
        if (id != null || properties.observer()) {
            return id;
        }
        try {
            return OwnId.find(peers(properties));
        } catch (StartException e) {
            throw new PropertyException(PropertyException.withPropertyNames(String.valueOf(e.getMessage())), e);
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
                    "zab.id is \"" + text + "\". Use this node's number in zab.peers, or remove the property", e);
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
