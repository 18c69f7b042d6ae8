package io.zab.examples.docs.shop;

import java.time.*;
import java.util.*;

record Shop(Map<String, Integer> stock, Map<UUID, Order> orders, SortedSet<Timer> timers, Set<UUID> outbox) {
    enum Status {
        OPEN,
        PAID,
        EXPIRED
    }

    record Order(String item, Status status) {}

    record Timer(Instant due, UUID order) {}

    Order order(UUID id, String item) {
        if (!orders.containsKey(id)) { // otherwise this is a retry
            if (stock.merge(item, -1, Integer::sum) < 0) {
                throw new IllegalStateException(item + " is sold out"); // undoes the merge
            }
            orders.put(id, new Order(item, Status.OPEN));
            timers.add(new Timer(Instant.now().plus(Duration.ofMinutes(15)), id));
        }
        return orders.get(id);
    }

    void pay(UUID id) {
        Order order = orders.get(id);
        if (order == null || order.status() == Status.EXPIRED) {
            throw new IllegalStateException("Order " + id + " is not open");
        } else if (order.status() == Status.OPEN) {
            orders.put(id, new Order(order.item(), Status.PAID));
            outbox.add(id);
        }
    }

    void expire(Timer timer) {
        Order order = orders.get(timer.order());
        if (timers.remove(timer) && order.status() == Status.OPEN) {
            orders.put(timer.order(), new Order(order.item(), Status.EXPIRED));
            stock.merge(order.item(), 1, Integer::sum);
        }
    }
}
