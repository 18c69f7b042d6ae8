package io.zab.examples.tools.demo;

import io.zab.Zxid;
import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * Writes unique keys continuously, one at a time, and records each outcome in the ledger. Uses the next node while its
 * home node is restarting.
 */
final class Writer implements Runnable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long BACK_OFF_MILLIS = 2;

    private enum Outcome {
        ACKNOWLEDGED,
        NOT_ACKNOWLEDGED,
        /** A closing node did not accept the write, so it is safe to retry on another node. */
        NOT_TAKEN
    }

    private final int number;
    private final List<NodeProcess> nodes;
    private final NodeClient client;
    private final Ledger ledger;
    private final FailoverWatch watch;
    private final PauseWatch pause;
    private final Throttle throttle;
    /** The index in {@code nodes} of the node that this writer normally uses. */
    private final int home;

    /** Whether the home node has rejected a write while closing and is not ready again yet. */
    private boolean away;

    private volatile boolean stopped;

    Writer(
            int number,
            int home,
            List<NodeProcess> nodes,
            NodeClient client,
            Ledger ledger,
            FailoverWatch watch,
            PauseWatch pause,
            Throttle throttle) {
        this.number = number;
        this.home = home;
        this.nodes = nodes;
        this.client = client;
        this.ledger = ledger;
        this.watch = watch;
        this.pause = pause;
        this.throttle = throttle;
    }

    /** Stops after the write in flight. */
    void stop() {
        stopped = true;
    }

    @Override
    public void run() {
        try {
            for (long n = 1; !stopped; n++) {
                Outcome outcome = write(String.format("writer-%02d-%08d", number, n));
                if (!throttle.pause() && outcome != Outcome.ACKNOWLEDGED) {
                    Thread.sleep(BACK_OFF_MILLIS);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Outcome write(String key) throws InterruptedException {
        away = away && nodes.get(home).closing();
        Outcome outcome = away ? Outcome.NOT_TAKEN : write(key, nodes.get(home));
        if (outcome == Outcome.NOT_TAKEN) {
            away = true;
            outcome = write(key, nodes.get((home + 1) % nodes.size()));
        }
        return outcome;
    }

    private Outcome write(String key, NodeProcess node) throws InterruptedException {
        int kills = node.kills();
        boolean recovering = node.recovering();
        try {
            NodeClient.Answer answer = client.put(node.http(), key, key.getBytes(StandardCharsets.UTF_8), TIMEOUT);
            if (answer.status() == 200) {
                Zxid zxid = Zxid.parse(String.valueOf(answer.json().get("zxid")));
                watch.acknowledged(node.id(), zxid);
                pause.acknowledged();
                ledger.acknowledged(key, zxid);
                return Outcome.ACKNOWLEDGED;
            }
            if (answer.notApplied() && node.closing()) {
                ledger.sentElsewhere();
                return Outcome.NOT_TAKEN;
            }
            if (answer.notApplied()) {
                ledger.refused(key, recovering);
            } else {
                // The node responded, so a later kill does not explain the unknown outcome.
                ledger.unknown(new Unknown(key, node.id(), false, "HTTP " + answer.status() + ": " + answer.error()));
            }
        } catch (NodeClient.NotConnectedException _) {
            // Nothing was sent, so there is nothing to record.
            return node.closing() ? Outcome.NOT_TAKEN : Outcome.NOT_ACKNOWLEDGED;
        } catch (IOException e) {
            ledger.unknown(new Unknown(key, node.id(), node.killedSince(kills), "no answer: " + e));
        }
        return Outcome.NOT_ACKNOWLEDGED;
    }
}
