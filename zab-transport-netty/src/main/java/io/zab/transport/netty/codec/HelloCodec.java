package io.zab.transport.netty.codec;

import com.google.protobuf.ByteString;
import io.zab.message.BootId;
import io.zab.message.ClusterClaim;
import io.zab.message.FormationId;
import io.zab.message.Opening;
import io.zab.message.StorageId;
import io.zab.transport.Hello;
import io.zab.transport.netty.wire.Wire;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts a {@link Hello} to and from its wire form, and encodes refusals. */
public final class HelloCodec {
    /** The first four bytes of every connection: "ZABP". */
    public static final int MAGIC = 0x5A414250;

    /** The magic number, followed by two 16-bit versions. */
    public static final int PREFACE_BYTES = 8;

    /** The range of wire protocol versions that this code supports. Version n carries feature level n. */
    public static final int VERSION_MIN = 1;

    public static final int VERSION_MAX = 2;

    private static final Pattern CLUSTER = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    /** A duration above one hour is rejected: it is a mistake, or an attempt to cause an overflow. */
    private static final long MICROS_MAX = Duration.ofHours(1).toNanos() / 1000;

    private static final String RELEASE = readRelease();

    private HelloCodec() {}

    /** The build writes the resource. The manifest would name the application's version if zab is merged into its jar. */
    private static String readRelease() {
        try (InputStream in = HelloCodec.class.getResourceAsStream("release.txt")) {
            return in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Wire.Frame encode(Hello hello, long number) {
        Opening opening = hello.opening();
        Wire.Hello.Builder out = Wire.Hello.newBuilder()
                .setCluster(hello.cluster())
                .addAllVoters(ValueCodec.numbers(hello.voters()))
                .setPeer(hello.peer().value())
                .setStorage(ValueCodec.uuid(opening.storage().value()))
                .setBoot(ValueCodec.uuid(opening.boot().value()))
                .setPromise(ValueCodec.promise(opening.promise()))
                .setLast(opening.last().value())
                .setPayloadBytesMax(hello.payloadBytesMax())
                .setHeartbeatMicros(hello.heartbeat().toNanos() / 1000)
                .setFollowerTimeoutMicros(hello.followerTimeout().toNanos() / 1000)
                .setNumber(number);
        FormationId clusterId = hello.formation();
        if (clusterId != null) {
            out.setFormation(ValueCodec.uuid(clusterId.value()));
        }
        return Wire.Frame.newBuilder().setHello(out).build();
    }

    /**
     * Encodes a hello with the fields that only this transport has.
     *
     * @param address the sender's entry in its own list, or an empty string
     */
    public static Wire.Frame encode(Hello hello, long number, String address, @Nullable ClusterClaim claim) {
        Wire.Hello.Builder out =
                encode(hello, number).getHello().toBuilder().setAddress(address).setRelease(RELEASE);
        if (claim != null) {
            out.setClaim(encode(claim));
        }
        return Wire.Frame.newBuilder().setHello(out).build();
    }

    private static Wire.Claim encode(ClusterClaim claim) {
        return Wire.Claim.newBuilder()
                .setServing(claim.serving())
                .setSoleVoter(claim.soleVoter())
                .setRestored(claim.restored())
                .setUsed(claim.used())
                .setEpoch(claim.epoch())
                .build();
    }

    public static Wire.Frame pong(@Nullable ClusterClaim claim) {
        Wire.Pong.Builder out = Wire.Pong.newBuilder();
        if (claim != null) {
            out.setClaim(encode(claim));
        }
        return Wire.Frame.newBuilder().setPong(out).build();
    }

    public static Wire.Frame note(byte[] note) {
        return Wire.Frame.newBuilder()
                .setPong(Wire.Pong.newBuilder().setNote(ByteString.copyFrom(note)))
                .build();
    }

    public static @Nullable ClusterClaim claim(Wire.Hello in) {
        Wire.Claim claim = in.getClaim();
        return in.hasClaim()
                ? new ClusterClaim(
                        claim.getServing(),
                        claim.getSoleVoter(),
                        claim.getRestored(),
                        claim.getUsed(),
                        claim.getEpoch())
                : null;
    }

    /** Encodes a refusal that shows the caller which process refused it. */
    public static Wire.Frame refusal(Wire.Refusal.Kind kind, String reason, Wire.Hello own) {
        return Wire.Frame.newBuilder()
                .setRefusal(refusal(kind, reason).getRefusal().toBuilder().setHello(own))
                .build();
    }

    public static Wire.Frame refusal(Wire.Refusal.Kind kind, String reason) {
        return Wire.Frame.newBuilder()
                .setRefusal(Wire.Refusal.newBuilder().setKind(kind).setWhy(ValueCodec.text(reason)))
                .build();
    }

    public static Hello decode(Wire.Hello in) throws MalformedFrameException {
        if (!CLUSTER.matcher(in.getCluster()).matches()) {
            throw new MalformedFrameException(
                    "A hello has the invalid cluster name \"" + ValueCodec.text(in.getCluster()) + "\"");
        }
        if (!in.hasStorage() || !in.hasBoot() || !in.hasPromise()) {
            throw new MalformedFrameException("A hello lacks its storage id, boot id or accepted epoch");
        }
        @Nullable
        FormationId clusterId = in.hasFormation() ? new FormationId(ValueCodec.uuid(in.getFormation())) : null;
        return new Hello(
                in.getCluster(),
                ValueCodec.peers(in.getVotersList()),
                ValueCodec.peer(in.getPeer()),
                new Opening(
                        new StorageId(ValueCodec.uuid(in.getStorage())),
                        new BootId(ValueCodec.uuid(in.getBoot())),
                        ValueCodec.promise(in.getPromise()),
                        ValueCodec.zxid(in.getLast())),
                clusterId,
                in.getPayloadBytesMax(),
                duration(in.getHeartbeatMicros()),
                duration(in.getFollowerTimeoutMicros()));
    }

    private static Duration duration(long micros) throws MalformedFrameException {
        if (micros < 0 || micros > MICROS_MAX) {
            throw new MalformedFrameException("A hello has an invalid duration of " + micros + " microseconds");
        }
        return Duration.ofNanos(micros * 1000);
    }
}
