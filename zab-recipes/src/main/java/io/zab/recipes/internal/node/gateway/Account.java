package io.zab.recipes.internal.node.gateway;

import java.util.LinkedHashSet;
import java.util.Set;

/** What the clients of one token use of a server: connections, bytes and time (rule L11). */
final class Account {
    final Rights rights;
    final Set<Connection> connections = new LinkedHashSet<>();
    final Admission.Share proposals = new Admission.Share();
    final AnswerTurns turns;

    private final Accounts accounts;
    private long subscribedBytes;
    private long requestBytes;

    Account(Accounts accounts, Rights rights) {
        this.accounts = accounts;
        this.rights = rights;
        this.turns = new AnswerTurns(accounts, this);
    }

    long subscribedBytes() {
        return subscribedBytes;
    }

    /** Returns the size of the token's waiting commands and queries, its unfinished answers and its sockets' buffers. */
    long requestBytes() {
        return requestBytes;
    }

    /** A negative amount frees memory. */
    void chargeSubscriptions(long bytes) {
        subscribedBytes += bytes;
        accounts.subscribedBytes += bytes;
    }

    /** A negative amount frees memory. */
    void chargeRequests(long bytes) {
        requestBytes += bytes;
        accounts.requestBytes += bytes;
    }

    boolean fitsSubscriptions(long bytes) {
        return subscribedBytes + bytes
                <= share(accounts.subscriptionPool(), accounts.subscribedBytes - subscribedBytes);
    }

    boolean fitsRequests(long bytes) {
        return requestBytes + bytes <= requestLimit();
    }

    /** The other half of the pool is for what cannot be refused, such as a frame that is arriving. */
    long requestLimit() {
        return share(accounts.requestPool() / 2, accounts.requestBytes - requestBytes);
    }

    /** A token gets what the others leave, up to half. It always gets an equal share, which the largest ones then give back. */
    private long share(long pool, long usedByOthers) {
        return Math.min(pool / 2, Math.max(pool - usedByOthers, pool / accounts.size()));
    }

    /** Returns the cause of a refusal for the client, and logs it. */
    String explainRefusal(String what, String advice) {
        String cause = "the " + what + " of this token's clients fill its share of the server's heap. " + advice
                + ", or " + accounts.plan.remedy();
        accounts.warn(rights, cause);
        return cause;
    }
}
