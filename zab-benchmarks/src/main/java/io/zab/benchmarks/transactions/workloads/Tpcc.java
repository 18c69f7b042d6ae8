package io.zab.benchmarks.transactions.workloads;

import static io.zab.benchmarks.transactions.workloads.Inputs.between;

import io.zab.benchmarks.transactions.workloads.TpccRequest.Delivery;
import io.zab.benchmarks.transactions.workloads.TpccRequest.NewOrder;
import io.zab.benchmarks.transactions.workloads.TpccRequest.OrderStatus;
import io.zab.benchmarks.transactions.workloads.TpccRequest.Payment;
import io.zab.benchmarks.transactions.workloads.TpccRequest.Selection;
import io.zab.benchmarks.transactions.workloads.TpccRequest.StockLevel;
import io.zab.benchmarks.transactions.workloads.TpccRequest.Wanted;
import io.zab.benchmarks.transactions.workloads.TpccState.District;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;

/** TPC-C's mix of five transactions, without keying and think times. Each node is the home of a third of the warehouses. */
public final class Tpcc extends PortableWorkload<TpccState, TpccRequest> {
    private static final int ORDERED = 0;
    private static final int PAID_CENTS = 1;
    private static final int DELIVERED = 2;

    private final int warehouses;

    public Tpcc(int warehouses) {
        super(TpccState.class, TpccRequest.class, 3);
        this.warehouses = warehouses;
    }

    @Override
    public TpccState empty() {
        return TpccState.empty();
    }

    @Override
    void fill(TpccState state) {
        TpccData.fill(state, warehouses);
    }

    @Override
    public TpccRequest next(RandomGenerator random, int node) {
        District home = district(random, Inputs.homeOf(random, node, warehouses));
        int percent = random.nextInt(100);
        if (percent < 45) {
            return newOrder(random, home);
        }
        if (percent < 88) {
            District paying = random.nextInt(100) < 15 ? district(random, remote(random, home)) : home;
            return new Payment(home, selection(random, paying), between(random, 100, 500_000), random.nextLong());
        }
        if (percent < 92) {
            return new OrderStatus(selection(random, home));
        }
        return percent < 96
                ? new Delivery(home.warehouse(), between(random, 1, 10), System.currentTimeMillis())
                : new StockLevel(home, between(random, 10, 20));
    }

    /** One line in a hundred comes from another warehouse, and one order in a hundred has an unknown item. */
    private NewOrder newOrder(RandomGenerator random, District home) {
        List<Wanted> lines = new ArrayList<>();
        boolean invalid = random.nextInt(100) == 0;
        for (int left = between(random, 5, 15); left > 0; left--) {
            int item = invalid && left == 1 ? TpccData.ITEMS + 1 : skewed(random, 1_023, TpccData.ITEMS);
            int supplier = random.nextInt(100) == 0 ? remote(random, home) : home.warehouse();
            lines.add(new Wanted(item, supplier, between(random, 1, 10)));
        }
        lines.sort(Comparator.comparingInt(Wanted::item).thenComparingInt(Wanted::supplier));
        return new NewOrder(home, customer(random), System.currentTimeMillis(), lines);
    }

    private int remote(RandomGenerator random, District home) {
        return Inputs.otherThan(random, home.warehouse(), warehouses);
    }

    private static District district(RandomGenerator random, int warehouse) {
        return new District(warehouse, between(random, 1, TpccState.DISTRICTS));
    }

    private static Selection selection(RandomGenerator random, District district) {
        boolean byName = random.nextInt(100) < 60;
        return new Selection(district, byName, byName ? skewed(random, 31, TpccData.NAMES) : customer(random));
    }

    private static int customer(RandomGenerator random) {
        return skewed(random, 127, TpccData.CUSTOMERS);
    }

    /** The specification's NURand from 1 to {@code max}. Its masks have three bits less, for the smaller tables. */
    private static int skewed(RandomGenerator random, int mask, int max) {
        return (between(random, 0, mask) | between(random, 1, max)) % max + 1;
    }

    @Override
    public boolean isReadOnly(TpccRequest request) {
        return request instanceof OrderStatus || request instanceof StockLevel;
    }

    @Override
    public long apply(TpccState state, TpccRequest request) {
        return switch (request) {
            case NewOrder order -> state.newOrder(order);
            case Payment payment -> state.payment(payment);
            case OrderStatus(Selection customer) -> state.orderStatus(customer);
            case Delivery delivery -> state.delivery(delivery);
            case StockLevel level -> state.stockLevel(level);
        };
    }

    @Override
    public void count(TpccRequest request, long result, AtomicLongArray counters) {
        switch (request) {
            case NewOrder order -> {
                int expected = order.lines().getLast().item() > TpccData.ITEMS ? 0 : 1;
                requireEqual("The number of accepted orders", result == TpccState.UNKNOWN_ITEM ? 0 : 1, expected);
                counters.addAndGet(ORDERED, expected);
            }
            case Payment payment -> counters.addAndGet(PAID_CENTS, payment.cents());
            case Delivery _ -> counters.addAndGet(DELIVERED, result);
            case OrderStatus _, StockLevel _ -> {}
        }
    }

    @Override
    public void check(TpccState state, long[] counters) {
        TpccData.check(state, warehouses, counters[ORDERED], counters[PAID_CENTS], counters[DELIVERED]);
    }

    @Override
    public String schema() {
        return "tpcc.sql";
    }

    @Override
    public Call call(TpccRequest request) {
        return switch (request) {
            case NewOrder(District at, int customer, long millis, List<Wanted> lines) ->
                new Call(
                        "SELECT new_order(?, ?, ?, ?, ?, ?, ?)",
                        at.warehouse(),
                        at.district(),
                        customer,
                        millis,
                        lines.stream().mapToInt(Wanted::item).toArray(),
                        lines.stream().mapToInt(Wanted::supplier).toArray(),
                        lines.stream().mapToInt(Wanted::quantity).toArray());
            case Payment(District at, Selection(District paying, boolean byName, int number), long cents, long id) ->
                new Call(
                        "SELECT payment(?, ?, ?, ?, ?, ?, ?, ?)",
                        at.warehouse(),
                        at.district(),
                        paying.warehouse(),
                        paying.district(),
                        byName,
                        number,
                        cents,
                        id);
            case OrderStatus(Selection(District at, boolean byName, int number)) ->
                new Call("SELECT order_status(?, ?, ?, ?)", at.warehouse(), at.district(), byName, number);
            case Delivery(int warehouse, int carrier, long millis) ->
                new Call("SELECT delivery(?, ?, ?)", warehouse, carrier, millis);
            case StockLevel(District at, int threshold) ->
                new Call("SELECT stock_level(?, ?, ?)", at.warehouse(), at.district(), threshold);
        };
    }

    @Override
    public KeyValueLayout<?, TpccRequest> keyValueLayout() {
        return new KeyValueLayout<>(
                this, (state, request, reads) -> new TpccFetch(state, reads).request(request), Set.of());
    }
}
