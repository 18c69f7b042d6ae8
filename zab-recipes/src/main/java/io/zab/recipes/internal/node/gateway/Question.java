package io.zab.recipes.internal.node.gateway;

import io.zab.recipes.internal.format.Query;

/** A query or a subscription of one connection. */
final class Question {
    /** The heap that each takes beyond the size of its frame. A subscription has entries in the indexes. */
    private static final int QUERY_BYTES = 192;

    private static final int SUBSCRIPTION_BYTES = 384;

    final Connection connection;
    final long number;
    final Query query;
    final boolean standing;
    final int charge;

    Question(Connection connection, long number, Query query, boolean standing, int frameBytes) {
        this.connection = connection;
        this.number = number;
        this.query = query;
        this.standing = standing;
        this.charge = (standing ? SUBSCRIPTION_BYTES : QUERY_BYTES) + frameBytes;
    }
}
