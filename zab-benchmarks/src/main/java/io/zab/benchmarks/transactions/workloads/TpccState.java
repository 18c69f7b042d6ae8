package io.zab.benchmarks.transactions.workloads;

import static io.zab.benchmarks.transactions.workloads.Workload.get;

import io.zab.benchmarks.transactions.workloads.TpccRequest.Delivery;
import io.zab.benchmarks.transactions.workloads.TpccRequest.NewOrder;
import io.zab.benchmarks.transactions.workloads.TpccRequest.Payment;
import io.zab.benchmarks.transactions.workloads.TpccRequest.Selection;
import io.zab.benchmarks.transactions.workloads.TpccRequest.StockLevel;
import io.zab.benchmarks.transactions.workloads.TpccRequest.Wanted;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * TPC-C's tables and transactions, which {@code tpcc.sql} repeats. The rows of warehouses and districts are split into three maps,
 * so that an order does not conflict with a payment in any system. Amounts are cents, and rates are basis points.
 *
 * @param byName the customers by their last name
 * @param byCustomer the orders by their customer
 */
record TpccState(
        Map<District, Integer> taxes,
        Map<District, Long> sales,
        Map<District, Integer> nextOrders,
        Map<Id, Customer> customers,
        NavigableMap<Pair, Boolean> byName,
        Map<Long, Receipt> history,
        Map<Id, Order> orders,
        NavigableMap<Pair, Boolean> byCustomer,
        NavigableMap<Id, Boolean> newOrders,
        NavigableMap<Pair, Line> lines,
        Map<Integer, Item> items,
        Map<StockId, Stock> stock) {
    static final int DISTRICTS = 10;
    static final int INFO_LENGTH = 24;
    static final int RECENT_ORDERS = 20;
    static final long UNKNOWN_ITEM = -1;

    private static final int BASIS_POINTS = 10_000;
    private static final int DATA_LENGTH_MAX = 500;

    /** District 0 stands for the whole warehouse. */
    record District(int warehouse, int district) {
        District whole() {
            return new District(warehouse, 0);
        }

        Id id(int number) {
            return new Id(warehouse, district, number);
        }
    }

    /** The key of a customer, a last name or an order. */
    record Id(int warehouse, int district, int number) {
        District inDistrict() {
            return new District(warehouse, district);
        }

        Pair with(int second) {
            return new Pair(warehouse, district, number, second);
        }

        Pair first() {
            return with(0);
        }

        Pair last() {
            return with(Integer.MAX_VALUE);
        }
    }

    /** The key of an order's line, a name's customer, or a customer's order. */
    record Pair(int warehouse, int district, int number, int second) {}

    record StockId(int warehouse, int item) {}

    record Customer(
            int name,
            int discount,
            boolean badCredit,
            long balance,
            long paid,
            int payments,
            int deliveries,
            String data) {}

    record Receipt(
            int warehouse, int district, int customerWarehouse, int customerDistrict, int customer, long cents) {}

    /** @param carrier 0 until the order is delivered */
    record Order(int customer, long millis, int carrier, int lineCount) {}

    record Line(int item, int supplier, int quantity, long cents, long deliveredMillis, String info) {}

    record Item(long cents, String name, String data) {}

    /** @param infos one text for each district */
    record Stock(int quantity, int sold, int orderCount, int remoteCount, String infos, String data) {}

    static TpccState empty() {
        Comparator<Id> ids = Comparator.comparingInt(Id::warehouse)
                .thenComparingInt(Id::district)
                .thenComparingInt(Id::number);
        Comparator<Pair> pairs = Comparator.comparingInt(Pair::warehouse)
                .thenComparingInt(Pair::district)
                .thenComparingInt(Pair::number)
                .thenComparingInt(Pair::second);
        return new TpccState(
                new HashMap<>(),
                new HashMap<>(),
                new HashMap<>(),
                new HashMap<>(),
                new TreeMap<>(pairs),
                new HashMap<>(),
                new HashMap<>(),
                new TreeMap<>(pairs),
                new TreeMap<>(ids),
                new TreeMap<>(pairs),
                new HashMap<>(),
                new HashMap<>());
    }

    static <V> NavigableMap<Pair, V> under(NavigableMap<Pair, V> map, Id id) {
        return map.subMap(id.first(), true, id.last(), true);
    }

    NavigableMap<Id, Boolean> undelivered(District district) {
        return newOrders.subMap(district.id(0), true, district.id(Integer.MAX_VALUE), true);
    }

    Id select(Selection selection) {
        Id id = selection.district().id(selection.number());
        if (!selection.byName()) {
            return id;
        }
        List<Pair> namesakes = List.copyOf(under(byName, id).keySet());
        return selection.district().id(namesakes.get((namesakes.size() - 1) / 2).second);
    }

    /** Returns the order's total with its discount and taxes, or {@link #UNKNOWN_ITEM}. */
    long newOrder(NewOrder request) {
        long[] prices = new long[request.lines().size()];
        for (int i = 0; i < prices.length; i++) {
            Item item = items.get(request.lines().get(i).item());
            if (item == null) {
                return UNKNOWN_ITEM;
            }
            prices[i] = item.cents;
        }
        District district = request.district();
        Id customer = district.id(request.customer());
        Id order = district.id(nextOrders.merge(district, 1, Integer::sum) - 1);
        orders.put(order, new Order(customer.number, request.millis(), 0, prices.length));
        byCustomer.put(customer.with(order.number), true);
        newOrders.put(order, true);
        long total = 0;
        for (int i = 0; i < prices.length; i++) {
            Wanted wanted = request.lines().get(i);
            long cents = prices[i] * wanted.quantity();
            String info = take(wanted, district);
            lines.put(order.with(i + 1), new Line(wanted.item(), wanted.supplier(), wanted.quantity(), cents, 0, info));
            total += cents;
        }
        int tax = get(taxes, district.whole()) + get(taxes, district);
        return total
                * (BASIS_POINTS - get(customers, customer).discount)
                * (BASIS_POINTS + tax)
                / BASIS_POINTS
                / BASIS_POINTS;
    }

    /** Takes an item from the stock, and returns its text for the district. */
    private String take(Wanted wanted, District district) {
        StockId id = new StockId(wanted.supplier(), wanted.item());
        Stock old = get(stock, id);
        int left = old.quantity - wanted.quantity();
        stock.put(
                id,
                new Stock(
                        left < 10 ? left + 91 : left,
                        old.sold + wanted.quantity(),
                        old.orderCount + 1,
                        old.remoteCount + (wanted.supplier() == district.warehouse ? 0 : 1),
                        old.infos,
                        old.data));
        return old.infos.substring((district.district - 1) * INFO_LENGTH, district.district * INFO_LENGTH);
    }

    /** Returns the customer's new balance. */
    long payment(Payment request) {
        District district = request.district();
        long cents = request.cents();
        sales.merge(district.whole(), cents, Long::sum);
        sales.merge(district, cents, Long::sum);
        Id id = select(request.customer());
        Customer old = get(customers, id);
        String data = old.badCredit ? cents + " " + old.data : old.data;
        customers.put(
                id,
                new Customer(
                        old.name,
                        old.discount,
                        old.badCredit,
                        old.balance - cents,
                        old.paid + cents,
                        old.payments + 1,
                        old.deliveries,
                        data.substring(0, Math.min(data.length(), DATA_LENGTH_MAX))));
        history.put(
                request.id(),
                new Receipt(district.warehouse, district.district, id.warehouse, id.district, id.number, cents));
        return old.balance - cents;
    }

    /** Returns the sum of the customer's balance, and the carrier and the amounts of that customer's last order. */
    long orderStatus(Selection selection) {
        Id customer = select(selection);
        long sum = get(customers, customer).balance;
        Map.Entry<Pair, Boolean> last = under(byCustomer, customer).lastEntry();
        if (last != null) {
            Id order = selection.district().id(last.getKey().second);
            sum += get(orders, order).carrier;
            for (Line line : under(lines, order).values()) {
                sum += line.cents;
            }
        }
        return sum;
    }

    /** Delivers the oldest new order of each district, and returns how many there were. */
    long delivery(Delivery request) {
        int delivered = 0;
        for (int district = 1; district <= DISTRICTS; district++) {
            Map.Entry<Id, Boolean> oldest =
                    undelivered(new District(request.warehouse(), district)).pollFirstEntry();
            if (oldest != null) {
                deliver(oldest.getKey(), request);
                delivered++;
            }
        }
        return delivered;
    }

    private void deliver(Id id, Delivery request) {
        Order order = get(orders, id);
        orders.put(id, new Order(order.customer, order.millis, request.carrier(), order.lineCount));
        long cents = 0;
        for (Map.Entry<Pair, Line> entry : under(lines, id).entrySet()) {
            Line line = entry.getValue();
            entry.setValue(new Line(line.item, line.supplier, line.quantity, line.cents, request.millis(), line.info));
            cents += line.cents;
        }
        Id customer = id.inDistrict().id(order.customer);
        Customer old = get(customers, customer);
        customers.put(
                customer,
                new Customer(
                        old.name,
                        old.discount,
                        old.badCredit,
                        old.balance + cents,
                        old.paid,
                        old.payments,
                        old.deliveries + 1,
                        old.data));
    }

    /** Returns how many of the recently ordered items are below the threshold. */
    long stockLevel(StockLevel request) {
        return recentStock(request.district()).stream()
                .filter(id -> get(stock, id).quantity < request.threshold())
                .count();
    }

    Set<StockId> recentStock(District district) {
        int next = get(nextOrders, district);
        Set<StockId> ids = new HashSet<>();
        for (Line line : lines.subMap(
                        district.id(next - RECENT_ORDERS).first(),
                        district.id(next).first())
                .values()) {
            ids.add(new StockId(district.warehouse, line.item));
        }
        return ids;
    }
}
