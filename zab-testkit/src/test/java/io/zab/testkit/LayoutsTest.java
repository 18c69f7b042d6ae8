package io.zab.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Replicated;
import io.zab.Since;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LayoutsTest {
    record First(String id) {}

    record Unmarked(String id, String note) {}

    record Second(String key, @Since(2) String note) {}

    record Third(
            String key, @Since(2) String note, @Since(2) int rank) {}

    record Tenants(Map<String, Status> status) {
        enum Status {
            ACTIVE
        }
    }

    record TrialTenants(Map<String, Status> status) {
        enum Status {
            ACTIVE,
            TRIAL
        }
    }

    record RetypedTenants(Map<Long, TrialTenants.Status> status) {}

    private Path file;

    @BeforeEach
    void missingFileIsWrittenAndFailsOnce(@TempDir Path directory) {
        file = directory.resolve("layouts/order.txt");
        assertThatThrownBy(() -> check(First.class))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("Commit it");
        check(First.class);
    }

    private void check(Class<?> type) {
        Layouts.assertCompatible(Codec.records(type), file);
    }

    @Test
    void unsafeChangeShowsItsFixAndLeavesTheFile() throws IOException {
        String before = Files.readString(file);

        assertThatThrownBy(() -> check(Unmarked.class))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("Unmarked.note", "@Since(2) String note", file.toString());
        assertThat(file).hasContent(before);
    }

    @Test
    void replicatedRecordMayGainAConstantWhichIsThenProtected() {
        Path tenants = file.resolveSibling("tenants.txt");
        assertThatThrownBy(() -> checkRecord(Tenants.class, tenants)).hasMessageContaining("Commit it");
        assertThatThrownBy(() -> checkRecord(RetypedTenants.class, tenants))
                .hasMessageContaining("changed from String to long")
                .hasMessageNotContaining("TRIAL");

        checkRecord(TrialTenants.class, tenants);

        assertThatThrownBy(() -> checkRecord(Tenants.class, tenants)).hasMessageContaining("Status.TRIAL was removed");
    }

    private static void checkRecord(Class<? extends Record> type, Path file) {
        Layouts.assertCompatible(Replicated.of(1, "tenants", type), file);
    }

    @Test
    void codecMayNotGainAConstantBecauseAnOlderNodeWouldStop() {
        Path tenants = file.resolveSibling("tenants.txt");
        assertThatThrownBy(() -> Layouts.assertCompatible(Codec.records(Tenants.class), tenants))
                .hasMessageContaining("Commit it");

        assertThatThrownBy(() -> Layouts.assertCompatible(Codec.records(TrialTenants.class), tenants))
                .hasMessageContaining("Status.TRIAL was added");
    }

    @Test
    void acceptedAdditionIsProtectedInTheNextRelease() {
        check(Second.class);

        assertThatThrownBy(() -> check(First.class)).hasMessageContaining("First.note was removed");
        assertThatThrownBy(() -> check(Third.class)).hasMessageContaining("@Since(3) int rank");
    }

    @Test
    void malformedFileFailsWithItsLine() throws IOException {
        Files.writeString(file, "<<<<<<< HEAD\n" + Files.readString(file));

        assertThatThrownBy(() -> check(First.class))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("<<<<<<< HEAD");
    }

    @Test
    void codecWithoutALayoutIsRejected() {
        assertThatThrownBy(() -> Layouts.assertCompatible(Codec.longs(), file))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Codec.records");
    }

    @Test
    void mergedAdditionFailsWhicheverChecksumsAreKept() throws IOException {
        String other = Files.readString(file).replaceAll("(?m)^[^#].*\n", "");
        check(Second.class);
        String merged = Files.readString(file) + "  rank since 2: int\n";

        for (String text : List.of(merged, other + merged, merged.replace("\n", " \r\n"))) {
            Files.writeString(file, text);
            assertThatThrownBy(() -> check(Third.class)).hasMessageContainingAll("merged or edited", "last release");
            assertThat(file).hasContent(text);
        }
    }

    @Test
    void fileWithoutAChecksumGainsOneOnlyWhenItsLayoutChanges() throws IOException {
        String text = "# A comment\nvalue: record First\n  id: String\n";
        Files.writeString(file, text);

        check(First.class);
        assertThat(file).hasContent(text);

        check(Second.class);
        assertThat(file).content().contains("# Checksum ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void fileWithAByteOrderMarkPassesUnchanged(Charset charset) throws IOException {
        byte[] saved = ("\uFEFF" + Files.readString(file).replace("\n", "\r\n")).getBytes(charset);
        Files.write(file, saved);

        check(First.class);

        assertThat(file).hasBinaryContent(saved);
    }
}
