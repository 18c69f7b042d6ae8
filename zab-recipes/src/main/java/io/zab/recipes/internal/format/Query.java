package io.zab.recipes.internal.format;

import io.zab.Tag;
import java.util.List;
import java.util.Optional;

/** A question about the replicated state. Clients send these records, so they are frozen once they are released. */
public sealed interface Query {

    /** A query about one full name, key or prefix. */
    sealed interface Named extends Query {
        String name();
    }

    @Tag(1)
    record Holders(Kind kind, String name) implements Named {}

    @Tag(2)
    record LeaderOf(String name) implements Named {}

    /** The nanoseconds that a forced release of these holds can take; 0 once they have ended. */
    @Tag(3)
    record HoldExpiry(String name, long token) implements Named {}

    @Tag(4)
    record CounterValue(String name) implements Named {}

    /** A subscriber gets a new answer only when the latch opens. */
    @Tag(5)
    record Remaining(String name, int count) implements Named {}

    @Tag(6)
    record Statistics(String name) implements Named {}

    @Tag(7)
    record DeadLetters(String name, long afterId, int max) implements Named {}

    @Tag(8)
    record QueueBounds(String name) implements Named {}

    /** @param freeBytesMax more free memory than this is not reported */
    @Tag(9)
    record QueueLoad(String name, int freeBytesMax) implements Named {}

    /** A delivery with its value. */
    @Tag(10)
    record Value(String name, ClaimId claim) implements Named {}

    @Tag(11)
    record Assignments(String name) implements Named {}

    /** 1 if another worker has joined the group earlier under this worker's name; else 0. */
    @Tag(12)
    record Namesake(String name, ClaimId worker) implements Named {}

    @Tag(13)
    record JobInfo(String name) implements Named {}

    @Tag(14)
    record JobOwner(String name, String schedule, Application claimant, Optional<Origin> origin) implements Named {}

    /** Like {@link HoldExpiry}, for a run. */
    @Tag(15)
    record RunExpiry(String name, long token) implements Named {}

    /** The latest versions of a key, newest first. */
    @Tag(16)
    record Versions(String name, int max) implements Named {}

    /** The entries under a prefix. */
    @Tag(17)
    record Entries(String name, String afterKey, int max) implements Named {}

    /** The changes under a prefix, or all its entries if the watch needs a reset. */
    @Tag(18)
    record Changes(String name, long after, boolean reset) implements Named {}

    /** A subscriber is notified of each record that changes a key under the prefix. */
    @Tag(19)
    record Prefix(String name) implements Named {}

    /** The overview of the namespace with this prefix. */
    @Tag(20)
    record Summary(String name, Optional<List<String>> listed) implements Named {}

    /** The voters' time in Unix milliseconds, once the node has measured it. */
    @Tag(21)
    record Time() implements Query {}

    @Tag(22)
    record UsedBytes() implements Query {}

    /** A refusal if an older session of the application has another namespace; else 0. */
    @Tag(23)
    record NamespaceConflict(long session, Application application) implements Query {}

    /** Three amounts: the limit, what is free below the cluster's limit, and the overhead that would not lower it. */
    @Tag(24)
    record LimitBytes() implements Query {}
}
