package io.zab.testkit.record;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.zab.Replicated;
import io.zab.ZabNodeBuilder;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;

/** The record of this package's tests, and what they share. */
record Shop(NavigableMap<String, Long> counts, Map<String, Cart> carts, Map<Long, byte[]> blobs, Set<String> outbox) {
    record Cart(List<String> items) {
        Cart {
            if (items.size() > 3) {
                throw new IllegalArgumentException("a cart holds three items");
            }
        }
    }

    /** A function that has begun, and does not return until it is released. */
    static final class Blocker implements AutoCloseable {
        private final CountDownLatch begun = new CountDownLatch(1);
        private final CountDownLatch released = new CountDownLatch(1);

        void block() {
            begun.countDown();
            pass(released);
        }

        void awaitBlocked() {
            pass(begun);
        }

        private static void pass(CountDownLatch latch) {
            try {
                if (!latch.await(60, SECONDS)) {
                    throw new AssertionError("The latch was not opened");
                }
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void close() {
            released.countDown();
        }
    }

    long add(String name) {
        return counts.merge(name, 1L, Long::sum);
    }

    static Replicated<Shop> addTo(ZabNodeBuilder builder) {
        Replicated<Shop> shop = Replicated.of(1, "shop", Shop.class);
        builder.mount(shop.mount());
        return shop;
    }

    static Throwable failureOf(CompletableFuture<?> future) {
        return catchThrowableOfType(ExecutionException.class, () -> future.get(60, SECONDS))
                .getCause();
    }
}
