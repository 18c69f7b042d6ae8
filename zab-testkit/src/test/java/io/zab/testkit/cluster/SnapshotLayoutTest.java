package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.storage.StoredHistory;
import io.zab.storage.disk.FileDisk;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Releases whose snapshots have a record of the same name. Each release is compiled, and has its own class loader. */
@Tag("integration")
@Timeout(120)
class SnapshotLayoutTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final String FIRST = "record State(long balance, long limit) {}";
    private static final String SWAPPED = "record State(long limit, long balance) {}";
    private static final String EXTENDED = "record State(long balance, long limit, @io.zab.Since(2) long fee) {}";
    private static final String KEPT = SWAPPED + " record StateV1(long balance, long limit) {}";
    private static final String LAYOUT = """
            value: record State
              balance: long
              limit: long
            """;
    private static final Map<String, ClassLoader> RELEASES = new HashMap<>();

    @TempDir
    static Path classes;

    @TempDir
    Path data;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private Supplier<Bank> release = () -> new Bank(type(FIRST, "State"));

    /** Keeps a balance, and stores it in the components of a record that are not a limit or a fee. */
    private static class Bank implements TypedStateMachine<Long, Long> {
        final Class<?> type;
        long balance;

        Bank(Class<?> type) {
            this.type = type;
        }

        @Override
        public Long apply(Long amount, Transaction transaction) {
            return balance += amount;
        }

        @Override
        public Snapshot snapshot() {
            Object copy = create(type, balance);
            return out -> codec(type).write(copy, out);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            balance = balanceOf(codec(type).read(in));
        }
    }

    /** Converts between its record and an array, instead of a stream. */
    private static class EagerBank extends Bank {
        EagerBank(Class<?> type) {
            super(type);
        }

        @Override
        public Snapshot snapshot() {
            try {
                byte[] bytes = Codec.checked(codec(type)).encode(create(type, balance));
                return out -> out.write(bytes);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            balance = balanceOf(codec(type).decode(in.readAllBytes()));
        }
    }

    /** Writes the bytes of the first release without a codec, so its snapshots have no layouts. */
    private static class PlainBank extends Bank {
        PlainBank() {
            super(type(FIRST, "State"));
        }

        @Override
        public Snapshot snapshot() {
            long copy = balance;
            return out -> {
                out.writeLong(copy);
                out.writeLong(5000);
            };
        }
    }

    /** Has the record as its command. */
    private static class Ledger implements TypedStateMachine<Object, Long> {
        long balance;

        @Override
        public Long apply(Object deposit, Transaction transaction) {
            return balance += balanceOf(deposit);
        }

        @Override
        public Snapshot snapshot() {
            long copy = balance;
            return out -> out.writeLong(copy);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            balance = in.readLong();
        }
    }

    private record Untyped(Bank bank) implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            bank.balance++;
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return bank.snapshot();
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            bank.restore(in);
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                SWAPPED,
                "record State(long balance, double limit) {}",
                "record State(long balance, int limit, int fee) {}"
            })
    void refusesAChangedRecordAndThePreviousReleaseStillStarts(String changed) throws Exception {
        assertThat(run(bank(FIRST), 20)).isEqualTo(20);

        assertRefused(mountOf(2, bank(changed)));
        assertRefused(mountOf(1, bank(changed)));

        assertThat(run(bank(FIRST), 1)).isEqualTo(21);
    }

    @Test
    void refusesAChangeInANestedRecord() throws Exception {
        String outer = "record State(Account account) {} ";
        run(bank(outer + FIRST.replace("State", "Account")), 20);

        assertRefused(mountOf(1, bank(outer + SWAPPED.replace("State", "Account"))));
    }

    @Test
    void refusesARecordThatIsEncodedBeforeWriteTo() throws Exception {
        run(new EagerBank(type(FIRST, "State")), 20);

        assertRefused(mountOf(1, new EagerBank(type(SWAPPED, "State"))));
    }

    @Test
    void refusesTheSnapshotOfAnUntypedStateMachine() throws Exception {
        try (ZabNode node = builder().stateMachine(new Untyped(bank(FIRST))).start()) {
            node.propose(new byte[1]).get();
            node.admin().takeSnapshot(WAIT).get();
        }
        try (ZabNode node = builder().stateMachine(new Untyped(bank(SWAPPED))).start()) {
            assertThatThrownBy(() -> node.awaitReady(WAIT)).hasMessageContaining("would misread");
        }
    }

    @Test
    void salvageAndLoadRefuseTheDirectory(@TempDir Path files) throws Exception {
        run(bank(FIRST), 20);

        assertThatThrownBy(() -> Backups.load(data, mountOf(1, bank(SWAPPED)))).hasMessageContaining("would misread");
        assertThatThrownBy(() -> Backups.salvage(data, null, List.of(mountOf(1, bank(SWAPPED))), files.resolve("b")))
                .hasMessageContaining("would misread");
        Bank loaded = bank(FIRST);
        Backups.load(data, mountOf(1, loaded));
        assertThat(loaded.balance).isEqualTo(20);
    }

    @Test
    void loadNamesACommandThatItsCodecCannotDecode() throws Exception {
        var extended = ledger(EXTENDED);
        try (ZabNode _ = builder().mount(extended).start()) {
            extended.propose(create(type(EXTENDED, "State"), 20)).get();
        }

        assertThatThrownBy(() -> Backups.load(data, Mount.of(1, "ledger", 2, Codec.longs(), bank(FIRST))))
                .hasMessageContainingAll("cannot decode transaction", "Load it with the release that wrote it")
                .hasMessageNotContaining("node");
    }

    @ParameterizedTest
    @ValueSource(strings = {"record State(long amount, long limit) {}", EXTENDED})
    void acceptsARenameOrAMarkedAdditionAndItsRollback(String changed) throws Exception {
        run(bank(FIRST), 20);

        assertThat(run(bank(changed), 1)).isEqualTo(21);
        assertThat(run(bank(FIRST), 1)).isEqualTo(22);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void backupIsRefusedByALoadAndByTheRestoredNode(boolean created, @TempDir Path files) throws Exception {
        Path backup = files.resolve("backup");
        Bank first = bank(FIRST);
        if (created) {
            first.balance = 20;
            Backups.create(mountOf(1, first), first.snapshot(), backup);
        } else {
            var mount = mountOf(1, first);
            try (ZabNode node = builder().mount(mount).start()) {
                mount.propose(20L).get();
                node.admin().backup(backup, WAIT).get();
            }
        }
        restore(backup, files);

        assertThatThrownBy(() -> Backups.load(backup, mountOf(1, bank(SWAPPED))))
                .hasMessageContaining("would misread");
        assertRefused(mountOf(1, bank(SWAPPED)));
        assertThat(balanceAfterStart(bank(FIRST))).isEqualTo(20);
    }

    @Test
    void refusesTheCreatedBackupOfAnUntypedStateMachine(@TempDir Path files) throws Exception {
        Backups.create(bank(FIRST).snapshot(), files.resolve("backup"));
        restore(files.resolve("backup"), files);

        try (ZabNode node = builder().stateMachine(new Untyped(bank(SWAPPED))).start()) {
            assertThatThrownBy(() -> node.awaitReady(WAIT)).hasMessageContaining("would misread");
        }
        try (ZabNode node = builder().stateMachine(new Untyped(bank(FIRST))).start()) {
            node.awaitReady(WAIT);
        }
    }

    @Test
    void refusesTheSnapshotInsideASalvageUpToARecord(@TempDir Path files) throws Exception {
        run(bank(FIRST), 20);
        salvageUpToTheEnd(files);

        assertRefused(mountOf(1, bank(SWAPPED)));
        assertThat(balanceAfterStart(bank(FIRST))).isEqualTo(20);
    }

    @Test
    void refusesTheCommandsInsideASalvageUpToARecord(@TempDir Path files) throws Exception {
        var first = ledger(FIRST);
        try (ZabNode _ = builder().mount(first).start()) {
            first.propose(create(type(FIRST, "State"), 20)).get();
        }
        salvageUpToTheEnd(files);

        assertRefused(ledger(SWAPPED));
        var extended = ledger(EXTENDED);
        try (ZabNode _ = builder().mount(extended).start()) {
            assertThat(extended.<Long>read(it -> it.balance).get()).isEqualTo(20);
        }
    }

    @Test
    void nodeThatCopiesASnapshotStopsAndTheOthersGoOn() {
        var cluster = startCluster(1);
        for (int i = 0; i < 4; i++) {
            cluster.get(1).propose(5L).join();
            cluster.node(1).admin().takeSnapshot(WAIT).join();
            cluster.restart(1);
            cluster.awaitReady(1);
        }
        release = () -> bank(SWAPPED);

        assertThatThrownBy(() -> cluster.awaitReady(cluster.addObserver())).hasStackTraceContaining("would misread");
        assertThat(cluster.get(1).propose(1L).join()).isEqualTo(21);
    }

    /** The release has renamed and extended the stored record, and reads a header, which no codec wrote, as a record. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "record Defaults(long limit, long balance) {} | Defaults",
                "class Header { record State(long fee, double limit) {} } | Header$State"
            })
    void acceptsANewRecordThatOnlyResemblesAStoredOne(String source, String name) throws Exception {
        Bank first = new Bank(type(FIRST, "State")) {
            @Override
            public Snapshot snapshot() {
                Snapshot rest = super.snapshot();
                return out -> {
                    out.writeLong(5000);
                    out.writeLong(0);
                    rest.writeTo(out);
                };
            }
        };
        run(first, 20);
        String next = source + EXTENDED.replace("State", "Account");

        assertThat(run(withHead(type(next, name), type(next, "Account")), 1)).isEqualTo(21);
    }

    @Test
    void acceptsAMovedRecordThatReadsAPartOfTheStoredOne() throws Exception {
        run(bank(FIRST), 20);

        assertThat(balanceAfterStart(streaming(type("class Moved { record State(long balance) {} }", "Moved$State"))))
                .isEqualTo(20);
    }

    @Test
    void acceptsARenamedRecord() throws Exception {
        run(bank(FIRST), 20);

        assertThat(run(new Bank(type("record Account(long amount, long limit) {}", "Account")), 1))
                .isEqualTo(21);
    }

    /** A release may stream the parts of a record that it used to read at once. */
    @Test
    void acceptsAnotherRecordThatReadsAPartOfTheStoredOne() throws Exception {
        run(bank(FIRST), 20);

        assertThat(balanceAfterStart(streaming(type("record Part(long balance) {}", "Part"))))
                .isEqualTo(20);
    }

    /** The override for a change that is safe. Here the release has corrected two names that were mixed up. */
    @ParameterizedTest
    @ValueSource(strings = {"", ", @io.zab.Since(2) long fee"})
    void wrapperAcceptsAChangeAndIsCheckedFromThenOn(String addition) throws Exception {
        String wrapper = " record Accepted(State account) {}";
        String first = FIRST.replace(") {}", addition + ") {}");
        run(bank(first), 20);

        assertThat(run(new Bank(type(SWAPPED.replace(") {}", addition + ") {}") + wrapper, "Accepted")), 1))
                .isEqualTo(5001);

        assertRefused(mountOf(1, new Bank(type(first + wrapper, "Accepted"))));
    }

    @Test
    void acceptsAKeptRecordForOldSnapshotsBesideANewOneWithTheOldName() throws Exception {
        run(bank(FIRST), 20);
        assertThat(run(new Bank(type(KEPT, "StateV1")), 1)).isEqualTo(21);
        assertThat(run(bank(FIRST), 1)).as("the rollback").isEqualTo(22);

        Bank converting = new Bank(type(KEPT, "State")) {
            @Override
            public void restore(DataInputStream in) throws IOException {
                Object converted =
                        create(type, balanceOf(codec(type(KEPT, "StateV1")).read(in)));
                balance = balanceOf(codec(type).decode(codec(type).encode(converted)));
            }
        };
        assertThat(run(converting, 1)).isEqualTo(23);
        assertThat(run(bank(KEPT), 1)).isEqualTo(24);
    }

    @Test
    void acceptsARestoreThatFallsBackToTheKeptRecord() throws Exception {
        run(bank(FIRST), 20);
        String longer =
                "record State(long balance, long limit, long fee) {} record StateV1(long balance, long limit) {}";
        Bank trying = new Bank(type(longer, "State")) {
            @Override
            public void restore(DataInputStream in) throws IOException {
                byte[] bytes = in.readAllBytes();
                try {
                    balance = balanceOf(codec(type).decode(bytes));
                } catch (IOException _) {
                    balance = balanceOf(codec(type(longer, "StateV1")).decode(bytes));
                }
            }
        };

        assertThat(run(trying, 1)).isEqualTo(21);
    }

    @Test
    void acceptsARecordThatTakesTheNameOfAnotherInTheSameSnapshot() throws Exception {
        String before = FIRST + " record Head(int fee) {}";
        String after = "record Account(long balance, long limit) {} record State(int fee) {}";
        run(withHead(type(before, "Head"), type(before, "State")), 20);

        assertThat(run(withHead(type(after, "State"), type(after, "Account")), 1))
                .isEqualTo(21);
    }

    @Test
    void snapshotWithoutLayoutsIsReplacedSoThatTheNextReleaseIsChecked() throws Exception {
        run(new PlainBank(), 20);
        List<Path> old = snapshots(data);

        try (ZabNode node = builder().mount(mountOf(1, bank(FIRST))).start()) {
            node.awaitReady(WAIT);
            long until = System.nanoTime() + WAIT.toNanos();
            while (snapshots(data).stream().noneMatch(file -> isLaterSnapshot(file, old.getLast()))) {
                assertThat(until - System.nanoTime())
                        .as("time left for the snapshot")
                        .isPositive();
                node.read(() -> 0).get();
            }
        }

        assertRefused(mountOf(1, bank(SWAPPED)));
        assertStartTakesNoSnapshot(bank(FIRST));
    }

    @Test
    void snapshotWithoutLayoutsStaysIfNoRecordCodecReadsIt() throws Exception {
        run(new PlainBank(), 20);

        assertStartTakesNoSnapshot(new PlainBank() {
            @Override
            public void restore(DataInputStream in) throws IOException {
                balance = in.readLong();
                in.readLong();
            }
        });
    }

    private void assertStartTakesNoSnapshot(Bank bank) throws Exception {
        List<Path> before = snapshots(data);
        var mount = mountOf(1, bank);
        try (ZabNode _ = builder().mount(mount).start()) {
            for (int i = 0; i < 20; i++) {
                assertThat(mount.propose(0L).get()).isEqualTo(20);
            }
        }
        assertThat(snapshots(data)).isEqualTo(before);
    }

    /** A file that is still being written has another ending. */
    private static boolean isLaterSnapshot(Path file, Path earlier) {
        String name = earlier.getFileName().toString();
        return file.compareTo(earlier) > 0 && file.toString().endsWith(name.substring(name.indexOf('.')));
    }

    @ParameterizedTest
    @ValueSource(strings = {"@io.zab.Since(3) long rebate", "@io.zab.Since(2) double fee"})
    void addedComponentMayChangeOnlyWhileTheSnapshotHasNoValueForIt(String changed) throws Exception {
        String next = "record State(long balance, long limit, " + changed + ") {}";
        run(bank(EXTENDED), 20);
        assertThat(balanceAfterStart(bank(next))).isEqualTo(20);

        // This helper gives a component of any other name a value.
        run(bank(EXTENDED.replace("fee", "charge")), 0);

        assertRefused(mountOf(1, bank(next)));
    }

    @Test
    void fileBesideASnapshotIsCheckedUntilThatSnapshotIsGone() throws Exception {
        writeSnapshotWithFile(0, LAYOUT);
        assertRefused(mountOf(1, bank(SWAPPED)));
        assertThatThrownBy(() -> Backups.load(data, mountOf(1, bank(SWAPPED)))).hasMessageContaining("would misread");

        Path old = snapshots(data).getFirst();
        while (Files.exists(old)) {
            assertThat(run(bank(FIRST), 0)).isEqualTo(20);
        }
        balanceAfterStart(bank(FIRST));

        assertThat(list(data, "snapshot-layout-")).isEmpty();
    }

    @Test
    void ignoresAMalformedFile() throws Exception {
        writeSnapshotWithFile(0, LAYOUT.replace("long", "novel"));

        assertThat(balanceAfterStart(bank(FIRST))).isEqualTo(20);
    }

    /** A received or repaired snapshot can have the position of one that the node once wrote. */
    @Test
    void ignoresTheFileOfAnotherSnapshotAtTheSamePosition() throws Exception {
        writeSnapshotWithFile(1, LAYOUT.replace("limit: long", "limit: double"));

        assertThat(balanceAfterStart(bank(FIRST))).isEqualTo(20);
    }

    @Test
    void rollingUpgradeWithAReceivedSnapshotAndItsRollbackPass() {
        var cluster = startCluster(3);
        cluster.get(1).propose(20L).join();
        for (String next : List.of(EXTENDED, FIRST)) {
            release = () -> bank(next);
            for (int id : cluster.ids()) {
                cluster.get(id).propose(1L).join();
                cluster.node(id).admin().takeSnapshot(WAIT).join();
                cluster.restart(id);
                cluster.awaitReady(id);
            }
        }
        release = () -> bank(EXTENDED);
        int observer = cluster.addObserver();
        cluster.awaitReady(observer);
        assertThat(snapshots(data.resolve("" + observer))).isNotEmpty();
        cluster.restart(observer);
        cluster.awaitReady(observer);

        assertThat(cluster.ids())
                .allMatch(id -> cluster.get(id).read(it -> it.balance).join() == 26);
    }

    @Test
    void restoredBackupStartsWithTheKeptRecord(@TempDir Path files) throws Exception {
        run(bank(FIRST), 20);
        Path backup = files.resolve("backup");
        Zxid zxid = Backups.salvage(data, null, List.of(mountOf(1, bank(FIRST))), backup);
        data = files.resolve("restored");
        Backups.restore(backup, data, "default", 1, zxid, 1 << 27);

        assertThat(run(new Bank(type(KEPT, "StateV1")), 1)).isEqualTo(21);
    }

    private TestCluster<Mount<Long, Long, Bank>> startCluster(int size) {
        var cluster = TestCluster.<Mount<Long, Long, Bank>>start(size, (id, builder) -> {
            var mount = mountOf(1, release.get());
            builder.storage(Storage.directory(data.resolve("" + id))).mount(mount);
            return mount;
        });
        opened.add(cluster);
        return cluster;
    }

    private void assertRefused(Mount<?, ?, ?> mount) {
        List<Path> before = snapshots(data);
        try (ZabNode node = builder().mount(mount).start()) {
            assertThatThrownBy(() -> node.awaitReady(WAIT)).hasMessageContaining("would misread");
        }
        assertThat(snapshots(data)).isEqualTo(before);
    }

    private void restore(Path backup, Path parent) {
        data = parent.resolve("restored");
        Backups.restore(backup, data, "default", 1, Backups.verify(backup), 1 << 27);
    }

    private void salvageUpToTheEnd(Path parent) {
        Path backup = parent.resolve("backup");
        Backups.salvageUpTo(
                data, Backups.planSalvage(data, Backups.planSalvage(data).zxid()), backup);
        restore(backup, parent);
    }

    /** Leaves what 0.17.0 leaves: a snapshot without layouts, and a file that has them after the snapshot's checksum. */
    private void writeSnapshotWithFile(long checksumError, String layout) throws Exception {
        run(new PlainBank(), 20);
        CRC32C checksum = new CRC32C();
        try (FileDisk disk = FileDisk.readOnly(data);
                StoredHistory history = StoredHistory.open(disk)) {
            history.readSnapshot((_, state) -> checksum.update(state.open().readAllBytes()));
            Files.writeString(
                    data.resolve("snapshot-layout-%016x"
                            .formatted(history.snapshot().zxid().value())),
                    checksum.getValue() + checksumError + "\n\nState\n" + layout);
        }
    }

    private static Mount<Object, Long, Ledger> ledger(String source) {
        return Mount.of(1, "ledger", 2, codec(type(source, "State")), new Ledger());
    }

    /** Starts a node, adds an amount, takes a snapshot, and returns the balance. */
    private long run(Bank bank, long amount) throws Exception {
        var mount = mountOf(1, bank);
        try (ZabNode node = builder().mount(mount).start()) {
            long balance = mount.propose(amount).get();
            node.admin().takeSnapshot(WAIT).get();
            return balance;
        }
    }

    private long balanceAfterStart(Bank bank) throws Exception {
        try (ZabNode node = builder().mount(mountOf(1, bank)).start()) {
            return node.read(() -> bank.balance).get();
        }
    }

    private ZabNodeBuilder builder() {
        return ZabNode.builder().id(1).peers("1=a:1").dataDir(data).transport(new InMemoryNetwork().transport(1));
    }

    private static Mount<Long, Long, Bank> mountOf(int version, Bank bank) {
        return Mount.of(1, "bank", version, Codec.longs(), bank);
    }

    private static Bank bank(String source) {
        return new Bank(type(source, "State"));
    }

    private static Bank streaming(Class<?> part) {
        return new Bank(part) {
            @Override
            public void restore(DataInputStream in) throws IOException {
                super.restore(in);
                in.readLong();
            }
        };
    }

    private static Bank withHead(Class<?> head, Class<?> account) {
        return new Bank(account) {
            @Override
            public Snapshot snapshot() {
                Snapshot rest = super.snapshot();
                return out -> {
                    codec(head).write(create(head, 0), out);
                    rest.writeTo(out);
                };
            }

            @Override
            public void restore(DataInputStream in) throws IOException {
                codec(head).read(in);
                super.restore(in);
            }
        };
    }

    private static List<Path> snapshots(Path directory) {
        return list(directory.resolve("snapshots"), "");
    }

    private static List<Path> list(Path folder, String prefix) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static synchronized Class<?> type(String source, String name) {
        try {
            if (!RELEASES.containsKey(source)) {
                Path folder = Files.createTempDirectory(classes, "release");
                Path file = Files.writeString(folder.resolve("Release.java"), source);
                URL core = Codec.class.getProtectionDomain().getCodeSource().getLocation();
                String[] options = {"-proc:none", "-cp", Path.of(core.toURI()).toString(), file.toString()};
                assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options))
                        .isZero();
                RELEASES.put(
                        source, new URLClassLoader(new URL[] {folder.toUri().toURL()}));
            }
            return RELEASES.get(source).loadClass(name);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @SuppressWarnings("unchecked")
    private static Codec<Object> codec(Class<?> type) {
        return (Codec<Object>) Codec.records(type);
    }

    private static Object create(Class<?> type, long balance) {
        Object[] values = Arrays.stream(type.getRecordComponents())
                .map(component -> switch (component.getName()) {
                    case "account" -> create(component.getType(), balance);
                    case "limit" -> (Object) 5000;
                    case "fee" -> (Object) 0;
                    default -> (Object) balance;
                })
                .toArray();
        try {
            var constructor = type.getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    private static long balanceOf(Object state) {
        RecordComponent first = Arrays.stream(state.getClass().getRecordComponents())
                .filter(component -> !component.getName().equals("limit"))
                .findFirst()
                .orElseThrow();
        try {
            var accessor = first.getAccessor();
            accessor.setAccessible(true);
            Object value = accessor.invoke(state);
            return value instanceof Long balance ? balance : balanceOf(value);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }
}
