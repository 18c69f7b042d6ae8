package io.zab.recipes.internal.node.gateway;

import io.zab.recipes.internal.format.Frame;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The subscriptions of one connection. Those beyond the token's account are declined, and the client asks for them again. */
final class Subscriptions {
    private static final long NONE_DECLINED = Long.MAX_VALUE;

    private final Gateway gateway;
    private final Connection connection;
    private final Account account;
    private final TreeMap<Long, Question> byNumber = new TreeMap<>();

    /** The prefixes whose latest change the client has been notified of, and has not fetched. */
    private final Set<String> notified = new HashSet<>();

    /** No later subscription is accepted before this one, because a setting's watch relies on its earlier subscription. */
    private long firstDeclined = NONE_DECLINED;

    private long bytes;

    Subscriptions(Gateway gateway, Connection connection, Account account) {
        this.gateway = gateway;
        this.connection = connection;
        this.account = account;
    }

    int size() {
        return byNumber.size();
    }

    long bytes() {
        return bytes;
    }

    /** Returns false if the frame breaks the protocol. */
    boolean add(Frame.Subscribe frame, int frameBytes) {
        if (frameBytes > Frame.SUBSCRIPTION_BYTES_MAX
                || !Publisher.canFollow(frame.query())
                || byNumber.size() >= Frame.SUBSCRIPTIONS_MAX
                || byNumber.containsKey(frame.number())) {
            return false;
        }
        Question question = new Question(connection, frame.number(), frame.query(), true, frameBytes);
        if (question.number > firstDeclined || !account.fitsSubscriptions(question.charge)) {
            decline(question);
            return true;
        }
        remove(question.number);
        byNumber.put(question.number, question);
        charge(question.charge);
        if (account.rights.checkName(frame.query().name()) == null) {
            gateway.publisher.subscribe(question);
        }
        connection.answers().answerSoon(question);
        return true;
    }

    void remove(long number) {
        firstDeclined = number == firstDeclined ? NONE_DECLINED : firstDeclined;
        end(byNumber.remove(number));
    }

    private void end(@Nullable Question question) {
        if (question != null) {
            charge(-question.charge);
            notified.remove(Publisher.nameOf(question));
            gateway.publisher.unsubscribe(question);
            connection.answers().cancel(question);
        }
    }

    private void charge(long added) {
        bytes += added;
        account.chargeSubscriptions(added);
    }

    private void decline(Question question) {
        firstDeclined = Math.min(firstDeclined, question.number);
        connection.decline(question, account.explainRefusal("settings and watches", "Watch a common prefix instead"));
    }

    /** Declines the newest subscriptions: at least one, and up to this size. */
    void giveBack(long excess) {
        long target = Math.max(0, bytes - Math.max(1, excess));
        while (bytes > target) {
            Question newest = Objects.requireNonNull(byNumber.pollLastEntry()).getValue();
            end(newest);
            decline(newest);
        }
    }

    /**
     * Returns whether the client must be told of a change under the prefix. One notice lasts until it fetches the changes,
     * so a write costs nothing for the watches that are behind.
     */
    boolean needsNotice(String prefix) {
        return notified.add(prefix);
    }

    void onFetched(String prefix) {
        notified.remove(prefix);
    }

    void close() {
        byNumber.values().forEach(this::end);
        byNumber.clear();
    }
}
