package io.zab.recipes.internal.process;

/** Why a process lost its session. In lower case, the constants' names are the tags of a meter. */
public enum LossCause {
    STALLED("Give this process more CPU or shorter garbage collections, or raise zab.recipes.lease"),
    NO_QUORUM(
            "Check that a majority of the voters run and reach each other, and that their state machines are not stuck"),
    LAG(
            "If it receives the log too slowly, as in an import, write less at once, check this node's link, and keep"
                    + " zab.wait-for-slow-nodes on at the voters. Otherwise make this node's commands and reads faster, or raise zab.recipes.lease"),
    LINK(
            "Check the network and the balancer between this client and its servers, and that the servers run and do not lag"),
    /** The cluster or a safety check ended the session before its lease ran out. */
    OTHER("Check the voters' logs for that time");

    final String remedy;

    LossCause(String remedy) {
        this.remedy = remedy;
    }
}
