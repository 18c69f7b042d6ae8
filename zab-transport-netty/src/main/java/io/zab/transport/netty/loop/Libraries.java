package io.zab.transport.netty.loop;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.epoll.Epoll;
import io.zab.StartException;
import io.zab.Zxid;
import io.zab.message.EpochEnds;
import io.zab.message.HistoryRange;
import io.zab.message.Message;
import io.zab.message.Place;
import io.zab.message.Sighting;
import io.zab.message.SyncPlan;
import io.zab.transport.Hello;
import io.zab.transport.netty.codec.HelloCodec;
import io.zab.transport.netty.codec.MalformedFrameException;
import io.zab.transport.netty.codec.MessageDecoder;
import io.zab.transport.netty.codec.MessageEncoder;
import io.zab.transport.netty.wire.Wire;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks what the transport can do with the versions of Netty and protobuf-java that the application has chosen. */
public final class Libraries {
    private static final Logger LOG = LoggerFactory.getLogger("io.zab.transport.netty.NettyTransport");

    private static final String NETTY_NEEDED = "Netty 4.1.100 or newer, with all its jars at one version";

    /** protobuf-java 4.26 and most of 4.27 lack the base classes of code that protoc 3.25 generates. */
    private static final String PROTOBUF_NEEDED = "protobuf-java 3.25, or 4.28 or newer";

    private Libraries() {}

    /**
     * Fails if a library is unusable. Otherwise every connection would fail on a network thread without a useful error.
     *
     * @param hello a message to encode and parse as a trial
     * @throws StartException naming the library, the version found and the version needed
     */
    public static void require(Hello hello) {
        try {
            // The newest method that the transport calls. Its presence is more reliable than the version files, which
            // a merged jar may take from an unrelated, shaded copy of Netty.
            var _ = Bootstrap.class.getMethod("disableResolver");
            var _ = Buffers.pool();
        } catch (LinkageError | NoSuchMethodException e) {
            throw unusableNetty(e);
        }
        String protobuf = LibraryVersions.protobuf();
        if (protobuf != null && protobuf.matches("(2|3\\.(1?\\d|2[0-4]))\\..*")) {
            // Such a version may load the generated classes and fail only on certain messages.
            throw unusableProtobuf(protobuf, null);
        }
        try {
            // This also loads the wire classes before the first handshake's timer starts, which takes seconds under a
            // small CPU limit.
            var _ = Wire.Frame.parseFrom(HelloCodec.encode(hello, 0).toByteArray());
            loadFailoverClasses(hello);
        } catch (LinkageError | IOException | MalformedFrameException e) {
            throw unusableProtobuf(protobuf, e);
        }
    }

    /**
     * Encodes and decodes what the first failover would otherwise load and link: an observation, of which the first election has
     * none, and a sync plan, which only a leader sends.
     */
    private static void loadFailoverClasses(Hello hello) throws IOException, MalformedFrameException {
        Sighting seen = new Sighting(hello.peer(), hello.opening().storage(), 1, 1, Zxid.of(1, 0));
        HistoryRange range = new HistoryRange(Zxid.NONE, EpochEnds.EMPTY);
        Message ack = new Message.AckEpoch(1, 1, range, Place.NONE, Place.NONE, List.of(seen));
        for (Message message : List.of(ack, new Message.Sync(1, 1, new SyncPlan.Diff(Zxid.NONE), null))) {
            byte[] bytes = MessageEncoder.encode(message).frame().build().toByteArray();
            var _ = MessageDecoder.decode(hello.peer(), Wire.Frame.parseFrom(bytes), new byte[0]);
        }
    }

    /** Fails if Netty's TLS classes are missing, as they may be in an application that excludes jars. */
    public static void requireTls() {
        try {
            Class.forName("io.netty.handler.ssl.SslHandler", true, Libraries.class.getClassLoader());
        } catch (LinkageError | ClassNotFoundException e) {
            throw new StartException(
                    "TLS needs io.netty:netty-handler and its dependencies, at the version of the other Netty jars, but"
                            + " loading it failed: " + e + ". Check the exclusions with mvn dependency:tree",
                    e);
        }
    }

    /** Returns the exception for a Netty class or method that is missing. */
    public static StartException unusableNetty(Throwable cause) {
        Map<String, String> versions = LibraryVersions.netty();
        return unusable(
                NETTY_NEEDED,
                versions.isEmpty() ? "no Netty, or one of unknown version" : describe(versions),
                "import io.netty:netty-bom",
                cause);
    }

    private static StartException unusableProtobuf(@Nullable String version, @Nullable Throwable cause) {
        return unusable(
                PROTOBUF_NEEDED,
                version == null ? "no protobuf-java, or one of unknown version" : "protobuf-java " + version,
                "set its version",
                cause);
    }

    private static StartException unusable(String needed, String found, String remedy, @Nullable Throwable cause) {
        String message = "zab-transport-netty needs " + needed + ", but found " + found
                + ". Find its source with mvn dependency:tree, and " + remedy + " in dependencyManagement";
        return cause == null ? new StartException(message) : new StartException(message, cause);
    }

    /** Returns whether Netty has the I/O handlers of 4.2. */
    public static boolean isNetty42() {
        try {
            Class.forName("io.netty.channel.IoHandlerFactory", false, Libraries.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException _) {
            return false;
        }
    }

    /** Returns whether epoll works here, and logs the reason if it does not. */
    public static boolean isEpollUsable() {
        Map<String, String> versions = LibraryVersions.netty();
        long releaseLines = versions.values().stream()
                .map(version -> version.replaceFirst("^(\\d+\\.\\d+).*", "$1"))
                .distinct()
                .count();
        // With jars of both 4.1 and 4.2, the native library may load and fail only on the first connection.
        Throwable failure = releaseLines > 1 ? null : epollFailure();
        if (releaseLines <= 1 && failure == null) {
            return true;
        }
        if (versions.values().stream().distinct().count() > 1) {
            LOG.warn(
                    "Using NIO: epoll is unavailable because the Netty jars have mixed versions: {}. Import"
                            + " io.netty:netty-bom in dependencyManagement to align them",
                    describe(versions));
        } else {
            LOG.debug("Using NIO: epoll is unavailable: {}", String.valueOf(failure));
        }
        return false;
    }

    private static @Nullable Throwable epollFailure() {
        try {
            return Epoll.unavailabilityCause();
        } catch (LinkageError e) {
            return e;
        }
    }

    private static String describe(Map<String, String> versions) {
        return String.join(
                ", ",
                versions.entrySet().stream()
                        .map(jar -> jar.getKey() + " " + jar.getValue())
                        .toList());
    }
}
