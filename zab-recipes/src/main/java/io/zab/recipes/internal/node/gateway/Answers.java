package io.zab.recipes.internal.node.gateway;

import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.process.Scheduler;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Answers the queries and subscriptions of one connection, in order and as fast as the client confirms them. A query is
 * evaluated when its turn comes, so at most one answer is kept, and the changes of a subscription are merged.
 */
final class Answers {
    /** A connection whose queries have held the monitor this long pauses for a multiple of that time. */
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final int PAUSE_FACTOR = 3;

    /** The heap that a question and its index entries take beyond the size of its frame. */
    private static final int QUESTION_BYTES = 384;

    /** A query or a subscription. */
    final class Question {
        final long number;
        final Query query;
        private final boolean standing;
        private final int charge;

        Question(long number, Query query, boolean standing, int bytes) {
            this.number = number;
            this.query = query;
            this.standing = standing;
            this.charge = standing || bytes > Frame.SUBSCRIPTION_BYTES_MAX ? QUESTION_BYTES + bytes : 0;
        }

        Connection connection() {
            return connection;
        }

        void answerSoon() {
            due.add(this);
            pump();
        }
    }

    private record Sending(Question question, Iterator<? extends View> parts) {}

    private final Gateway gateway;
    private final Connection connection;
    private final Rights rights;
    private final Scheduler scheduler;
    private final Deque<Question> beforeBarrier = new ArrayDeque<>();
    private final Set<Question> due = new LinkedHashSet<>();
    private final Map<Long, Question> subscriptions = new TreeMap<>();
    private @Nullable Sending sending;
    private long chargedBytes;
    private int openQueries;
    private int unconfirmedBytes;
    private long busyNanos;
    private long busyAt;
    private boolean paused;

    Answers(Gateway gateway, Connection connection, Rights rights) {
        this.gateway = gateway;
        this.connection = connection;
        this.rights = rights;
        this.scheduler = gateway.process.scheduler();
    }

    /** Returns false if the frame breaks the protocol. */
    boolean handle(Frame frame, int bytes) {
        if (frame instanceof Frame.Ask ask && bytes <= Frame.QUERY_BYTES_MAX && openQueries < Frame.QUERIES_MAX) {
            openQueries++;
            Question question = new Question(ask.number(), ask.query(), false, bytes);
            if (!reserveOrClose(question)) {
                return true;
            }
            if (ask.linearizable()) {
                beforeBarrier.add(question);
                gateway.awaitBarrier(connection);
            } else {
                question.answerSoon();
            }
        } else if (frame instanceof Frame.Subscribe subscribe && bytes <= Frame.SUBSCRIPTION_BYTES_MAX) {
            return subscribe(subscribe, bytes);
        } else if (frame instanceof Frame.Unsubscribe unsubscribe) {
            Question ended = subscriptions.remove(unsubscribe.number());
            if (ended != null) {
                due.remove(ended);
                release(ended.charge);
                gateway.publisher.unsubscribe(ended);
            }
        } else if (frame instanceof Frame.Received received
                && received.bytes() > 0
                && received.bytes() <= unconfirmedBytes) {
            unconfirmedBytes -= received.bytes();
            pump();
        } else {
            return false;
        }
        return true;
    }

    private boolean subscribe(Frame.Subscribe frame, int bytes) {
        Question question = new Question(frame.number(), frame.query(), true, bytes);
        if (!Publisher.canFollow(frame.query())
                || subscriptions.size() >= Frame.SUBSCRIPTIONS_MAX
                || subscriptions.putIfAbsent(frame.number(), question) != null) {
            return false;
        }
        if (!reserveOrClose(question)) {
            return true;
        }
        if (rights.checkName(frame.query().name()) == null) {
            gateway.publisher.subscribe(question);
        }
        question.answerSoon();
        return true;
    }

    /** Refusing only the subscription would leave the client with a stale value. Another server may have the memory. */
    private boolean reserveOrClose(Question question) {
        if (!gateway.questionMemory.tryReserve(rights, question.charge)) {
            connection.close(
                    Frame.Reason.UNAVAILABLE,
                    "the settings and watches of this token's clients fill its share of the server's heap. Watch a common prefix instead, or raise that heap");
            return false;
        }
        chargedBytes += question.charge;
        return true;
    }

    private void release(long bytes) {
        chargedBytes -= bytes;
        gateway.questionMemory.release(rights, bytes);
    }

    int subscriptions() {
        return subscriptions.size();
    }

    int awaitingBarrier() {
        return beforeBarrier.size();
    }

    void onBarrierPassed(int queries) {
        for (int i = 0; i < queries; i++) {
            due.add(beforeBarrier.remove());
        }
        pump();
    }

    private void pump() {
        while (connection.isAttached()
                && !paused
                && unconfirmedBytes < Frame.ANSWER_WINDOW_BYTES
                && (sending != null || !due.isEmpty())) {
            Sending current =
                    sending != null ? sending : evaluate(due.iterator().next());
            List<View> part = Frames.nextPart(current.parts());
            boolean last = !current.parts().hasNext();
            sending = last ? null : current;
            openQueries -= last && !current.question().standing ? 1 : 0;
            unconfirmedBytes += connection.send(new Frame.Answered(
                    current.question().number, gateway.node.state().zxid(), part, last));
        }
    }

    private Sending evaluate(Question question) {
        due.remove(question);
        release(question.standing ? 0 : question.charge);
        long began = scheduler.now();
        Refusal denial = CommandRules.check(question.query, rights);
        Answer answer = denial != null ? Answer.refused(denial) : gateway.node.answer(question.query);
        long now = scheduler.now();
        busyNanos = Math.max(0, busyNanos - (began - busyAt) / PAUSE_FACTOR) + now - began;
        busyAt = now;
        if (busyNanos > BUSY_NANOS) {
            paused = true;
            // The limit keeps a pause of this process from counting in full.
            scheduler.after(Math.min(PAUSE_FACTOR * busyNanos, TimeUnit.SECONDS.toNanos(1)), () -> {
                paused = false;
                busyNanos = 0;
                pump();
            });
        }
        return new Sending(question, answer.parts().iterator());
    }

    void close() {
        release(chargedBytes);
        subscriptions.values().forEach(gateway.publisher::unsubscribe);
    }
}
