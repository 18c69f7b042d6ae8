package io.zab.recipes.work;

import io.zab.recipes.Hold;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Records what the handlers of one work group are asked to do, and notes each broken guarantee. Thread-safe. */
final class Ledger {
    private final Map<String, Hold> lastHolds = new HashMap<>();
    private final Set<String> mayOverlap = new TreeSet<>();
    private final List<String> violations = new ArrayList<>();

    final class Handler implements WorkHandler {
        volatile BiConsumer<String, Hold> onStart = (_, _) -> {};
        volatile Function<String, CompletionStage<?>> onStop = _ -> CompletableFuture.completedFuture(null);

        private final Map<String, Hold> running = new TreeMap<>();
        private final Set<String> inCall = new TreeSet<>();
        private final List<String> calls = new ArrayList<>();

        @Override
        public void start(String item, Hold hold) {
            synchronized (Ledger.this) {
                enter("start", item);
                Hold previous = lastHolds.put(item, hold);
                boolean overlaps = previous != null && previous.isValid() && !mayOverlap.contains(item);
                if (previous != null && (overlaps || previous.token() >= hold.token())) {
                    violations.add(item + " got " + hold + " after " + previous);
                }
            }
            try {
                onStart.accept(item, hold);
                synchronized (Ledger.this) {
                    running.put(item, hold);
                }
            } finally {
                leave(item);
            }
        }

        @Override
        public CompletionStage<?> stop(String item) {
            synchronized (Ledger.this) {
                enter("stop", item);
                if (running.remove(item) == null) {
                    violations.add(item + " was stopped while it was not running");
                }
            }
            try {
                return onStop.apply(item);
            } finally {
                leave(item);
            }
        }

        private void enter(String method, String item) {
            calls.add(method + " " + item);
            if (!inCall.add(item)) {
                violations.add(method + " " + item + " overlaps another call");
            }
        }

        private void leave(String item) {
            synchronized (Ledger.this) {
                inCall.remove(item);
            }
        }

        /** Returns the items that were started and not stopped. */
        Set<String> items() {
            synchronized (Ledger.this) {
                return new TreeSet<>(running.keySet());
            }
        }

        /** Returns all calls so far, such as "start a". */
        List<String> calls() {
            synchronized (Ledger.this) {
                return List.copyOf(calls);
            }
        }

        long stops() {
            return calls().stream().filter(call -> call.startsWith("stop")).count();
        }
    }

    Handler handler() {
        return new Handler();
    }

    /** From now on, only the item's tokens are checked, as under fast release. */
    synchronized void allowOverlap(String item) {
        mayOverlap.add(item);
    }

    /** Returns the hold of the item's latest start. */
    synchronized Hold hold(String item) {
        return lastHolds.get(item);
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }
}
