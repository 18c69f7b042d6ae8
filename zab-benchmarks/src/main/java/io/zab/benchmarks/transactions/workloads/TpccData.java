package io.zab.benchmarks.transactions.workloads;

import static io.zab.benchmarks.transactions.workloads.Inputs.between;
import static io.zab.benchmarks.transactions.workloads.Inputs.text;
import static io.zab.benchmarks.transactions.workloads.TpccState.DISTRICTS;
import static io.zab.benchmarks.transactions.workloads.TpccState.INFO_LENGTH;
import static io.zab.benchmarks.transactions.workloads.Workload.get;
import static io.zab.benchmarks.transactions.workloads.Workload.requireEqual;

import io.zab.benchmarks.transactions.workloads.TpccState.Customer;
import io.zab.benchmarks.transactions.workloads.TpccState.District;
import io.zab.benchmarks.transactions.workloads.TpccState.Id;
import io.zab.benchmarks.transactions.workloads.TpccState.Item;
import io.zab.benchmarks.transactions.workloads.TpccState.Line;
import io.zab.benchmarks.transactions.workloads.TpccState.Order;
import io.zab.benchmarks.transactions.workloads.TpccState.Receipt;
import io.zab.benchmarks.transactions.workloads.TpccState.Stock;
import io.zab.benchmarks.transactions.workloads.TpccState.StockId;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.ToLongFunction;

/** TPC-C's initial data, with a tenth of the customers and items, and its consistency conditions. */
final class TpccData {
    static final int CUSTOMERS = 300;
    static final int NAMES = 100;
    static final int ITEMS = 10_000;

    private static final int ORDERS = 100;
    private static final int DELIVERED_ORDERS = 70;

    private TpccData() {}

    static void fill(TpccState state, int warehouses) {
        Random random = new Random(1);
        for (int item = 1; item <= ITEMS; item++) {
            state.items()
                    .put(
                            item,
                            new Item(
                                    between(random, 100, 10_000),
                                    text(random, 20),
                                    text(random, between(random, 26, 50))));
        }
        for (int warehouse = 0; warehouse < warehouses; warehouse++) {
            for (int item = 1; item <= ITEMS; item++) {
                String infos = text(random, DISTRICTS * INFO_LENGTH);
                state.stock()
                        .put(
                                new StockId(warehouse, item),
                                new Stock(
                                        between(random, 10, 100),
                                        0,
                                        0,
                                        0,
                                        infos,
                                        text(random, between(random, 26, 50))));
            }
            for (int number = 0; number <= DISTRICTS; number++) {
                District district = new District(warehouse, number);
                state.taxes().put(district, between(random, 0, 2_000));
                state.sales().put(district, 0L);
                if (number > 0) {
                    addCustomers(state, district, random);
                    addOrders(state, district, random);
                }
            }
        }
    }

    private static void addCustomers(TpccState state, District district, Random random) {
        for (int number = 1; number <= CUSTOMERS; number++) {
            int name = number <= NAMES ? number : between(random, 1, NAMES);
            String data = text(random, between(random, 300, 500));
            state.customers()
                    .put(
                            district.id(number),
                            new Customer(name, between(random, 0, 5_000), random.nextInt(10) == 0, 0, 0, 0, 0, data));
            state.byName().put(district.id(name).with(number), true);
        }
    }

    /** The delivered orders were free, so all balances begin at zero. */
    private static void addOrders(TpccState state, District district, Random random) {
        for (int number = 1; number <= ORDERS; number++) {
            boolean delivered = number <= DELIVERED_ORDERS;
            Id id = district.id(number);
            Order order = new Order(
                    between(random, 1, CUSTOMERS), 1, delivered ? between(random, 1, 10) : 0, between(random, 5, 15));
            state.orders().put(id, order);
            state.byCustomer().put(district.id(order.customer()).with(number), true);
            if (!delivered) {
                state.newOrders().put(id, true);
            }
            for (int line = 1; line <= order.lineCount(); line++) {
                long cents = delivered ? 0 : between(random, 1, 999_999);
                state.lines()
                        .put(
                                id.with(line),
                                new Line(
                                        between(random, 1, ITEMS),
                                        district.warehouse(),
                                        5,
                                        cents,
                                        delivered ? 1 : 0,
                                        text(random, INFO_LENGTH)));
            }
        }
        state.nextOrders().put(district, ORDERS + 1);
    }

    /** Checks the state, which must have exactly these orders, payments and deliveries beyond the initial ones. */
    static void check(TpccState state, int warehouses, long ordered, long paidCents, long delivered) {
        long districts = (long) warehouses * DISTRICTS;
        requireEqual("The number of orders", state.orders().size(), districts * ORDERS + ordered);
        requireEqual(
                "The number of indexed orders",
                state.byCustomer().size(),
                state.orders().size());
        requireEqual(
                "The number of order ids",
                sum(state.nextOrders().values(), next -> next - 1),
                state.orders().size());
        requireEqual(
                "The number of new orders",
                state.newOrders().size(),
                districts * (ORDERS - DELIVERED_ORDERS) + ordered - delivered);
        requireEqual("The number of deliveries", sum(state.customers().values(), Customer::deliveries), delivered);
        requireEqual("The sum of the history", sum(state.history().values(), Receipt::cents), paidCents);
        checkPayments(state);
        checkOrders(state);
    }

    private static void checkPayments(TpccState state) {
        Map<District, Long> sales = new HashMap<>();
        Map<Id, Long> paid = new HashMap<>();
        for (Receipt receipt : state.history().values()) {
            District district = new District(receipt.warehouse(), receipt.district());
            sales.merge(district, receipt.cents(), Long::sum);
            sales.merge(district.whole(), receipt.cents(), Long::sum);
            paid.merge(
                    new Id(receipt.customerWarehouse(), receipt.customerDistrict(), receipt.customer()),
                    receipt.cents(),
                    Long::sum);
        }
        state.sales()
                .forEach((district, cents) ->
                        requireEqual("The sales of " + district, cents, sales.getOrDefault(district, 0L)));
        state.customers()
                .forEach((id, customer) ->
                        requireEqual("The sum that a customer has paid", customer.paid(), paid.getOrDefault(id, 0L)));
    }

    private static void checkOrders(TpccState state) {
        Map<Id, Long> owed = new HashMap<>();
        Map<StockId, Integer> sold = new HashMap<>();
        state.nextOrders().forEach((district, next) -> {
            // The new orders are the latest ones, without gaps.
            int firstNew = next - state.undelivered(district).size();
            for (int number = 1; number < next; number++) {
                Id id = district.id(number);
                Order order = get(state.orders(), id);
                int carriers = number < firstNew ? 1 : 0;
                requireEqual("The number of an order's carriers", Integer.signum(order.carrier()), carriers);
                int lines = 0;
                for (Line line : TpccState.under(state.lines(), id).values()) {
                    lines++;
                    requireEqual("The number of a line's deliveries", Long.signum(line.deliveredMillis()), carriers);
                    owed.merge(district.id(order.customer()), carriers * line.cents(), Long::sum);
                    sold.merge(
                            new StockId(line.supplier(), line.item()),
                            number > ORDERS ? line.quantity() : 0,
                            Integer::sum);
                }
                requireEqual("The number of an order's lines", lines, order.lineCount());
            }
        });
        state.customers()
                .forEach((id, customer) -> requireEqual(
                        "A customer's balance", customer.balance(), owed.getOrDefault(id, 0L) - customer.paid()));
        state.stock()
                .forEach(
                        (id, stock) -> requireEqual("An item's sold quantity", stock.sold(), sold.getOrDefault(id, 0)));
    }

    private static <V> long sum(Collection<V> values, ToLongFunction<V> figure) {
        return values.stream().mapToLong(figure).sum();
    }
}
