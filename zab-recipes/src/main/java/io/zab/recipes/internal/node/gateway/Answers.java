package io.zab.recipes.internal.node.gateway;

import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.config.ConfigView;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.node.gateway.LargeAnswer.Source;
import io.zab.recipes.internal.state.config.ConfigViews;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers the queries and subscriptions of one connection, as fast as the client confirms them and its token has time. A query
 * is evaluated when its turn comes, so the changes of a subscription are merged. Answers keep their order, except that a query's
 * {@link LargeAnswer} waits for a permit. Other answers also pass between its pages.
 */
final class Answers {
    private final Gateway gateway;
    private final RecipeNode node;
    private final Connection connection;
    private final Account account;
    private final Deque<Question> beforeBarrier = new ArrayDeque<>();
    private final Set<Question> due = new LinkedHashSet<>();
    private final Deque<Question> awaitingPermit = new ArrayDeque<>();

    /** The rest of a subscription's answer. Later queries rely on it, so nothing passes it. */
    private @Nullable Source unfinished;

    private @Nullable LargeAnswer large;
    private boolean largeWasLast;
    private int openQueries;
    private int unconfirmedBytes;

    Answers(Gateway gateway, Connection connection, Account account) {
        this.gateway = gateway;
        this.node = gateway.node;
        this.connection = connection;
        this.account = account;
    }

    /** Returns false if the frame breaks the protocol. */
    boolean ask(Frame.Ask ask, int frameBytes) {
        if (frameBytes > Frame.QUERY_BYTES_MAX || openQueries >= Frame.QUERIES_MAX) {
            return false;
        }
        Question question = new Question(connection, ask.number(), ask.query(), false, frameBytes);
        // A connection may always have one query, so that it makes progress.
        if (openQueries > 0 && !account.fitsRequests(question.charge)) {
            connection.decline(question, account.explainRefusal("pending reads", "Read less at once"));
            return true;
        }
        openQueries++;
        connection.chargeRequests(question.charge);
        if (ask.linearizable()) {
            beforeBarrier.add(question);
            gateway.awaitBarrier(connection);
        } else {
            answerSoon(question);
        }
        return true;
    }

    /** Returns false if the frame breaks the protocol. */
    boolean confirm(int bytes) {
        if (bytes <= 0 || bytes > unconfirmedBytes) {
            return false;
        }
        unconfirmedBytes -= bytes;
        account.turns.add(this);
        return true;
    }

    void answerSoon(Question question) {
        due.add(question);
        account.turns.add(this);
    }

    /** Sends no more of a subscription's answer. */
    void cancel(Question subscription) {
        due.remove(subscription);
        if (unfinished != null && unfinished.question().equals(subscription)) {
            unfinished = null;
        }
    }

    int awaitingBarrier() {
        return beforeBarrier.size();
    }

    void onBarrierPassed(int queries) {
        // Reporting the barrier may have closed the connection, which forgets its queries.
        for (int i = 0; i < queries && connection.isAttached(); i++) {
            due.add(beforeBarrier.remove());
        }
        account.turns.add(this);
    }

    // ---- Sending

    boolean canSend() {
        return connection.isAttached()
                && unconfirmedBytes < Frame.ANSWER_WINDOW_BYTES
                && (unfinished != null || !due.isEmpty() || account.turns.isPermitted(this));
    }

    boolean isAheadOfSocket() {
        return connection.chargeSocket() > Frame.ANSWER_WINDOW_BYTES / 16;
    }

    void sendPage() {
        if (unfinished != null) {
            unfinished = send(unfinished, Frames.nextPart(unfinished.views())) ? null : unfinished;
        } else if (account.turns.isPermitted(this) && (due.isEmpty() || !largeWasLast)) {
            Source source = large != null ? large.source : open(evaluate(awaitingPermit.removeFirst()));
            sendLarge(source, Frames.nextPart(source.views()));
        } else {
            largeWasLast = false;
            begin(evaluate(Admission.takeFirst(due)));
        }
    }

    private void begin(Source source) {
        List<View> page = Frames.nextPart(source.views());
        if (source.question().standing || !source.views().hasNext()) {
            unfinished = send(source, page) ? null : source;
            return;
        }
        account.turns.requestPermit(this);
        if (large == null && awaitingPermit.isEmpty() && account.turns.isPermitted(this)) {
            sendLarge(open(source), page);
        } else {
            awaitingPermit.add(source.question());
        }
    }

    private Source evaluate(Question question) {
        Query query = question.query;
        Refusal denial = CommandRules.check(query, account.rights);
        if (denial != null) {
            return Source.of(question, Answer.refused(denial), () -> 0);
        }
        return switch (query) {
            case Query.Changes changes -> {
                connection.subscriptions().onFetched(changes.name());
                yield fromStore(question, ConfigViews.changes(store(), changes));
            }
            case Query.Entries entries -> fromStore(question, ConfigViews.entries(store(), entries));
            case Query.NamespaceConflict ask ->
                Source.of(question, node.state().applications().answer(ask, connection.id()), () -> 0);
            case Query.Named _, Query.Time _, Query.UsedBytes _, Query.LimitBytes _ ->
                Source.of(question, node.answer(query), LargeAnswer.retainedRows(node, query));
        };
    }

    private ConfigView store() {
        return node.parts().config().view();
    }

    private Source fromStore(Question question, Stream<View> views) {
        return new Source(question, views.iterator(), 0, LargeAnswer.retainedKeys(node, store().keys()));
    }

    /** Returns whether the page was the last. */
    private boolean send(Source source, List<View> page) {
        boolean last = !source.views().hasNext();
        if (last && !source.question().standing) {
            forget(source.question());
        }
        unconfirmedBytes += connection.send(
                new Frame.Answered(source.question().number, node.state().zxid(), page, last));
        return last;
    }

    private void forget(Question query) {
        openQueries--;
        connection.chargeRequests(-query.charge);
    }

    // ---- The large answer

    private Source open(Source source) {
        large = new LargeAnswer(connection, source);
        gateway.accounts.largeAnswers.add(large);
        return source;
    }

    private void sendLarge(Source source, List<View> page) {
        largeWasLast = true;
        if (send(source, page)) {
            endLarge();
        }
    }

    private void endLarge() {
        if (large != null) {
            large.release();
            gateway.accounts.largeAnswers.remove(large);
            large = null;
        }
        account.turns.returnPermit(this);
        if (!awaitingPermit.isEmpty()) {
            account.turns.requestPermit(this);
        }
    }

    /** Declines the query if its answer holds most of the connection's memory. Returns false if it does not. */
    boolean abandonLargeAnswer(String cause) {
        if (large == null || large.bytes() < connection.requestBytes() / 2) {
            return false;
        }
        Question query = large.source.question();
        forget(query);
        endLarge();
        connection.decline(query, cause);
        return true;
    }

    void close() {
        beforeBarrier.clear();
        due.clear();
        unfinished = null;
        awaitingPermit.clear();
        endLarge();
    }
}
