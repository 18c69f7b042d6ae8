package io.zab.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the rules of a grant with each method of the running JDK's {@link CompletionStage}, and at each of its inputs. */
@Timeout(120)
class EveryStageTest {
    record Kind(Method method, boolean secondInput) {
        boolean isEither() {
            return method.getName().contains("Either");
        }

        boolean relays() {
            return method.getName().startsWith("exceptionally");
        }
    }

    private final ScriptedGrant owner = new ScriptedGrant();
    private final CompletableFuture<Object> other = new ZabFuture<>(null);
    private volatile Runnable work = () -> {};

    static Stream<Kind> kinds() {
        return Stream.of(CompletionStage.class.getMethods())
                .filter(method -> method.getParameterCount() > 0)
                .flatMap(method -> method.getParameterTypes()[0] == CompletionStage.class
                        ? Stream.of(new Kind(method, false), new Kind(method, true))
                        : Stream.of(new Kind(method, false)));
    }

    static Stream<Kind> eitherKinds() {
        return kinds().filter(Kind::isEither);
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void timeoutBeforeTheGrantWithdrawsTheRequest(Kind kind) throws Exception {
        add(kind).completeExceptionally(new TimeoutException());
        owner.grant();
        owner.assertWithdrawn();
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void cancellationWhileTheCompletionIsQueuedWithdrawsTheRequest(Kind kind) throws Exception {
        CompletableFuture<?> stage = add(kind);
        owner.decide();
        stage.cancel(false);
        owner.assertWithdrawn();
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void timeoutAfterTheCompletionKeepsTheGrantAndWarns(Kind kind) throws Exception {
        CompletableFuture<?> stage = add(kind);
        CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
        work = () -> timedOut.complete(stage.completeExceptionally(new TimeoutException()));

        owner.grant();

        assertThat(timedOut.get()).isTrue();
        owner.assertKept();
        assertThat(owner.warned).isTrue();
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void newStageReceivesAGrantThatIsHeldBack(Kind kind) throws Exception {
        owner.request.copy().cancel(false);
        owner.grant();

        CompletableFuture<?> stage = add(kind);
        owner.runTasks();

        assertThat(owner.request.isComplete()).isTrue();
        stage.get();
        owner.assertKept();
        assertThat(owner.warned).isFalse();
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void cancelledStageDoesNotHideAFutureOfTheJdk(Kind kind) throws Exception {
        CompletableFuture<Object> any = CompletableFuture.anyOf(owner.request, new CompletableFuture<>());
        add(kind).cancel(false);

        owner.grant();

        // The thread of an asynchronous stage may be the one that completes the other dependents.
        assertThat(any.get()).isEqualTo(ScriptedGrant.HOLD);
        owner.assertKept();
    }

    @ParameterizedTest
    @MethodSource("eitherKinds")
    void slowerInputStaysRequested(Kind kind) throws Exception {
        CompletableFuture<?> stage = add(kind);
        other.complete("faster");
        stage.get();
        add(kind).get();

        owner.grant();

        owner.assertKept();
        assertThat(owner.warned).isFalse();
    }

    @ParameterizedTest
    @MethodSource("eitherKinds")
    void timeoutOfTheRivalWithdrawsTheRequest(Kind kind) throws Exception {
        CompletableFuture<?> stage = add(kind);
        other.completeExceptionally(new TimeoutException());
        assertThatThrownBy(stage::get).hasCauseInstanceOf(TimeoutException.class);

        owner.grant();

        owner.assertWithdrawn();
    }

    /** Adds a stage that runs {@link #work} as soon as the request is granted. */
    private CompletableFuture<?> add(Kind kind) throws Exception {
        if (!kind.isEither()) {
            other.complete("partner");
        }
        Object[] arguments = Stream.of(kind.method().getParameterTypes())
                .map(type ->
                        type == CompletionStage.class ? (kind.secondInput() ? owner.request : other) : argument(type))
                .toArray();
        var stage = (CompletableFuture<?>) kind.method().invoke(kind.secondInput() ? other : owner.request, arguments);
        return kind.relays() ? stage.thenRun(() -> work.run()) : stage;
    }

    private Object argument(Class<?> type) {
        if (type == Executor.class) {
            return (Executor) Runnable::run;
        }
        return Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, (_, _, _) -> {
            work.run();
            return CompletableFuture.completedFuture("result");
        });
    }
}
