package io.zab;

import java.util.ArrayList;
import java.util.List;

/** Reads a peer list for code that needs its entries before a node starts. */
public final class Peers {
    private Peers() {}

    /**
     * Returns the entries of a list, ordered by id. It resolves no names.
     *
     * @param text a list in any form that {@link ZabNodeBuilder#peers(String)} accepts
     * @throws StartException if the list is invalid; the message has a line for each error
     */
    public static List<PeerAddress> parse(String text) {
        List<String> problems = new ArrayList<>();
        List<PeerAddress> peers = List.copyOf(PeerList.parse(text, problems).values());
        if (!problems.isEmpty()) {
            throw new StartException(String.join("\n", problems));
        }
        return peers;
    }
}
