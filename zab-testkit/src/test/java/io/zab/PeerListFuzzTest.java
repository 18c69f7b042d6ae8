package io.zab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.internal.fuzz.FuzzTarget;
import io.zab.testkit.internal.fuzz.Fuzzing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes the peer list. A list gives one-line errors, or addresses whose printed form gives the same addresses. */
class PeerListFuzzTest implements FuzzTarget {
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void mutatedListsGiveAddressesOrOneLineErrors() throws IOException {
        Fuzzing.runMutations(this, 1, 3000);
    }

    /** Searches for a URL scheme and for a placeholder took quadratic time, which is many minutes at this size. */
    @ParameterizedTest
    @ValueSource(strings = {"a", "<"})
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("integration")
    void refusesAnEntryOfAMillionCharacters(String character) {
        List<String> problems = new ArrayList<>();

        assertThat(PeerList.parse(character.repeat(1_000_000), problems)).isEmpty();
        assertThat(problems).hasSize(1);
    }

    @Override
    public List<byte[]> seeds() {
        List<PeerAddress> peers = List.of(
                new PeerAddress(PeerId.of(1), "10.0.0.1", 7400),
                new PeerAddress(PeerId.of(2), "zab-2.internal", 1),
                new PeerAddress(PeerId.of(PeerId.MAX), "fe80::2%eth0", 65_535));
        return Stream.of(
                        peers.toString(),
                        peers.stream().map(PeerAddress::toString).collect(joining(",")),
                        peers.stream().map(peer -> "\"" + peer + "\"").collect(joining(",\r\n", "\uFEFF[", "]")),
                        peers.stream()
                                .map(peer -> peer.peer() + "@" + peer.hostAndPort())
                                .collect(joining("; ")))
                .map(text -> text.getBytes(UTF_8))
                .toList();
    }

    @Override
    public boolean parse(byte[] input) {
        List<String> problems = new ArrayList<>();
        SortedMap<PeerId, PeerAddress> addresses = PeerList.parse(new String(input, UTF_8), problems);
        if (!problems.isEmpty()) {
            assertThat(problems).noneMatch(problem -> problem.chars().anyMatch(Character::isISOControl));
            return false;
        }
        String printed = addresses.values().stream().map(PeerAddress::toString).collect(joining(","));
        assertThat(PeerList.parse(printed, problems))
                .as(printed)
                .isEqualTo(addresses)
                .isNotEmpty();
        assertThat(problems).isEmpty();
        return true;
    }
}
