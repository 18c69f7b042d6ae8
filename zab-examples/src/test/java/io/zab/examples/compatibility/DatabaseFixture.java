package io.zab.examples.compatibility;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.MountListener;
import io.zab.PeerId;
import io.zab.Since;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Tag;
import io.zab.Transaction;
import io.zab.TypedOnDiskStateMachine;
import io.zab.ZabNode;
import io.zab.runtime.layout.LayoutGuard;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.support.NodeLog;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The state machine that writes and reads the database fixtures: a sum in a file.
 *
 * <p>This class is also compiled against the baseline release. Its names, records and bytes are stored in the fixtures and
 * must not change.
 */
final class DatabaseFixture implements TypedOnDiskStateMachine<DatabaseFixture.Command, Long> {
    /** The data directory. Its checkpoint follows the addition of 1, its bookmark that of 20, and its log ends with 300. */
    static final String NODE = "node";

    /** A copy of the data directory from before its first command. */
    static final String OLDER_NODE = "older-node";

    static final String BACKUP = "cluster.backup";
    static final String LAYOUT_FILE = "layout.txt";
    static final String LAYOUT_NOTE = "layout.note";
    static final Duration DEADLINE = Duration.ofSeconds(60);
    static final Codec<Command> CODEC = Codec.records(Command.class);

    sealed interface Command {}

    @Tag(1)
    record Add(long amount) implements Command {}

    /** Never proposed. It puts each kind of type into the layout. */
    @Tag(value = 2, since = 2)
    record Shapes(
            Map<String, List<Scalars>> map,
            Set<Size> set,
            @Since(3) Optional<Times> optional) implements Command {}

    enum Size {
        SMALL,
        LARGE
    }

    record Scalars(
            boolean flag,
            byte tiny,
            short small,
            char letter,
            Integer boxed,
            float single,
            double real,
            byte[] raw,
            UUID id,
            BigDecimal decimal,
            BigInteger big) {}

    record Times(
            Duration duration,
            Instant instant,
            LocalDate localDate,
            LocalDateTime localDateTime,
            LocalTime localTime,
            MonthDay monthDay,
            OffsetDateTime offsetDateTime,
            OffsetTime offsetTime,
            Period period,
            Year year,
            YearMonth yearMonth,
            ZoneId zoneId,
            ZoneOffset zoneOffset,
            ZonedDateTime zonedDateTime) {}

    final Mount<Command, Long, DatabaseFixture> mount = Mount.of(1, "sum", 3, CODEC, this);

    /** The amounts that this instance has applied. */
    final List<Long> applied = new ArrayList<>();

    /** Simulates a power loss, which may drop the commits after the last sync. */
    volatile boolean losesCommits;

    private Path file;
    private long sum;

    ZabNode start(Path dataDir) {
        return ZabNode.builder()
                .cluster("fixture")
                .id(1)
                .peers("1=a:7400")
                .transport(new InMemoryNetwork().transport(1))
                .dataDir(dataDir)
                .segmentBytes(64 * 1024)
                .proposeTimeout(DEADLINE)
                .mount(mount)
                .start();
    }

    /** Adds an amount, and returns the sum once the database has committed it. */
    long add(long amount) {
        mount.propose(new Add(amount)).join();
        return mount.read(_ -> sum, DEADLINE).join();
    }

    static LayoutGuard layoutGuard() {
        var spec = new MountSpec(1, "sum", 3, CODEC, new DatabaseFixture(), new MountListener() {}, false, _ -> {});
        return new LayoutGuard(PeerId.of(1), List.of(spec), new NodeLog("fixture", PeerId.of(1)));
    }

    @Override
    public byte[] open(Path folder) throws IOException {
        file = folder.resolve("sum");
        sum = 0;
        if (Files.notExists(file)) {
            return null;
        }
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            sum = in.readLong();
            return in.readAllBytes();
        }
    }

    @Override
    public Long apply(Command command, Transaction transaction) {
        long amount = switch (command) {
            case Add add -> add.amount();
            case Shapes _ -> throw new IllegalArgumentException("Shapes is never proposed");
        };
        applied.add(amount);
        sum += amount;
        return sum;
    }

    @Override
    public void commit(byte[] bookmark) throws IOException {
        if (!losesCommits) {
            Files.write(
                    file,
                    ByteBuffer.allocate(Long.BYTES + bookmark.length)
                            .putLong(sum)
                            .put(bookmark)
                            .array());
        }
    }

    @Override
    public void sync() {}

    @Override
    public void close() {}

    @Override
    public Snapshot snapshot() {
        long copy = sum;
        return out -> out.writeLong(copy);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        sum = in.readLong();
    }

    @Override
    public StateDigest replicaDigest() {
        return StateDigest.of(1, snapshot());
    }
}
