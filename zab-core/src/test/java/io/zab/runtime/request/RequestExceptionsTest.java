package io.zab.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.DeadlinePassedException;
import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.OverloadedException;
import io.zab.PayloadTooLargeException;
import io.zab.PeerId;
import io.zab.ResultLostException;
import io.zab.StorageLowException;
import io.zab.ZabException;
import io.zab.protocol.Outcome;
import io.zab.protocol.ReadRequest;
import io.zab.runtime.PeerStatuses;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.status.StatusBoard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Covers every way a request can fail. The exception must say whether a retry is safe (its class), how far the request
 * got (the phase), and what to do. The cases are derived from the protocol's types, so none can be missed.
 */
class RequestExceptionsTest {
    private record Case(
            String name, ZabException thrown, Class<? extends ZabException> expected, String phase, String advice) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static final String FATAL = "the disk is gone";

    private static final RequestExceptions EXCEPTIONS = new RequestExceptions(
            new StatusBoard("orders", PeerId.of(1), new Permits(10, 1000), null, PeerStatuses.looking()),
            new Permits(10, 1000),
            () -> 100);

    static Stream<Case> everyCause() {
        List<Case> cases = new ArrayList<>(List.of(
                new Case("too large", EXCEPTIONS.tooLarge(101), PayloadTooLargeException.class, "limit", "Split it"),
                new Case(
                        "overloaded",
                        EXCEPTIONS.overloaded(RequestExceptions.NOT_APPLIED, false, ""),
                        OverloadedException.class,
                        "not accepted",
                        "Retry when"),
                new Case(
                        "read, overloaded",
                        EXCEPTIONS.overloaded(RequestExceptions.NOT_READ, true, ""),
                        OverloadedException.class,
                        "not accepted",
                        "Retry when"),
                new Case(
                        "disk low",
                        EXCEPTIONS.storageLow(1000, 2000, 2250),
                        StorageLowException.class,
                        "not accepted",
                        "once it has 2250 bytes free"),
                new Case(
                        "closed before",
                        EXCEPTIONS.closed(RequestExceptions.NOT_APPLIED, null),
                        NodeClosedException.class,
                        "not accepted",
                        "safe"),
                new Case(
                        "stopped before",
                        EXCEPTIONS.closed(RequestExceptions.NOT_APPLIED, FATAL),
                        NodeClosedException.class,
                        "not accepted",
                        "safe"),
                new Case(
                        "no time left",
                        EXCEPTIONS.deadlineBeforeStart(RequestExceptions.NOT_APPLIED, Duration.ZERO),
                        DeadlinePassedException.class,
                        "not accepted",
                        "safe"),
                new Case(
                        "read, closed before",
                        EXCEPTIONS.closed(RequestExceptions.NOT_READ, null),
                        NodeClosedException.class,
                        "not accepted",
                        "safe")));
        for (@Nullable String stoppedBy : Arrays.asList(null, FATAL)) {
            for (Outcome.Cause cause : List.of(Outcome.Cause.DEADLINE, Outcome.Cause.CLOSED)) {
                String when = cause + (stoppedBy == null ? "" : " after a failure");
                cases.add(new Case(
                        "not applied, " + when,
                        settled(new Outcome.NotApplied(cause), 0, stoppedBy),
                        cause == Outcome.Cause.DEADLINE ? DeadlinePassedException.class : NodeClosedException.class,
                        "queued at peer 1",
                        "safe"));
                cases.add(new Case(
                        "unknown, " + when,
                        settled(new Outcome.Unknown(cause), 7, stoppedBy),
                        OutcomeUnknownException.class,
                        "sent as request 7 of peer 1",
                        "wait until a later proposal from this node is applied"));
                for (ReadRequest.Phase phase : ReadRequest.Phase.values()) {
                    cases.add(new Case(
                            "read, " + phase + ", " + when,
                            EXCEPTIONS.readFailed(
                                    cause, phase, Duration.ofMillis(50), PeerStatuses.looking(), stoppedBy),
                            cause == Outcome.Cause.DEADLINE ? DeadlinePassedException.class : NodeClosedException.class,
                            switch (phase) {
                                case WAITING, CATCHING_UP -> "queued at peer 1";
                                case ASKED -> "asked by peer 1";
                                case WAITING_FOR_APPLY -> "waiting for the state machine of peer 1";
                            },
                            "safe"));
                }
            }
        }
        cases.add(new Case(
                "result lost",
                settled(new Outcome.ResultLost(), 7, null),
                ResultLostException.class,
                "applied",
                "Do not retry"));
        return cases.stream();
    }

    private static ZabException settled(Outcome outcome, long sequence, @Nullable String stoppedBy) {
        return EXCEPTIONS.proposalFailed(outcome, Duration.ofMillis(50), sequence, PeerStatuses.looking(), stoppedBy);
    }

    @ParameterizedTest
    @MethodSource("everyCause")
    void exceptionStatesRetrySafetyPhaseAndAdvice(Case one) {
        assertThat(one.thrown).isExactlyInstanceOf(one.expected);
        assertThat(one.thrown).hasMessageContaining(one.phase).hasMessageContaining(one.advice);
        boolean certainlyNot = one.thrown instanceof NotAppliedException;
        assertThat(one.thrown.getMessage())
                .startsWith(
                        certainlyNot
                                ? one.name.startsWith("read") ? "Not read: " : "Not applied: "
                                : one.thrown instanceof ResultLostException
                                        ? "Result lost: the command ran exactly once, and the state machine may have rejected it"
                                        : "Outcome unknown: ");
    }

    @ParameterizedTest
    @MethodSource("everyKind")
    void everyOutcomeTypeHasACase(Class<?> kind) {
        Set<String> thrown = everyCause().map(Case::name).collect(Collectors.toSet());
        assertThat(thrown)
                .anyMatch(name -> name.startsWith(
                        switch (kind.getSimpleName()) {
                            case "NotApplied" -> "not applied";
                            case "Unknown" -> "unknown";
                            case "ResultLost" -> "result lost";
                            default -> throw new AssertionError("a new kind of outcome: " + kind);
                        }));
    }

    static Stream<Class<?>> everyKind() {
        return Arrays.stream(Outcome.class.getPermittedSubclasses());
    }
}
