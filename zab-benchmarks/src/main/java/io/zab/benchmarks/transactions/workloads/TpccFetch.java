package io.zab.benchmarks.transactions.workloads;

import io.zab.benchmarks.transactions.workloads.TpccRequest.Delivery;
import io.zab.benchmarks.transactions.workloads.TpccRequest.NewOrder;
import io.zab.benchmarks.transactions.workloads.TpccRequest.OrderStatus;
import io.zab.benchmarks.transactions.workloads.TpccRequest.Payment;
import io.zab.benchmarks.transactions.workloads.TpccRequest.Selection;
import io.zab.benchmarks.transactions.workloads.TpccRequest.StockLevel;
import io.zab.benchmarks.transactions.workloads.TpccRequest.Wanted;
import io.zab.benchmarks.transactions.workloads.TpccState.District;
import io.zab.benchmarks.transactions.workloads.TpccState.Id;
import io.zab.benchmarks.transactions.workloads.TpccState.Pair;
import io.zab.benchmarks.transactions.workloads.TpccState.StockId;

/** Requests what each of TPC-C's transactions reads. */
record TpccFetch(TpccState state, Reads reads) {
    void request(TpccRequest request) throws Exception {
        switch (request) {
            case NewOrder order -> newOrder(order);
            case Payment payment -> {
                // The contended keys come last, which shortens the time in which they can change.
                customer(payment.customer());
                reads.guarded(state.sales(), payment.district().whole());
                reads.guarded(state.sales(), payment.district());
            }
            case OrderStatus(Selection customer) -> orderStatus(customer);
            case Delivery delivery -> delivery(delivery.warehouse());
            case StockLevel level -> stockLevel(level.district());
        }
    }

    /** Of the customer, an order reads only the discount, which is constant. */
    private void newOrder(NewOrder order) {
        reads.constant(state.taxes(), order.district().whole());
        reads.constant(state.taxes(), order.district());
        reads.constant(state.customers(), order.district().id(order.customer()));
        reads.guarded(state.nextOrders(), order.district());
        for (Wanted line : order.lines()) {
            reads.constant(state.items(), line.item());
            reads.guarded(state.stock(), new StockId(line.supplier(), line.item()));
        }
    }

    private Id customer(Selection selection) throws Exception {
        if (selection.byName()) {
            Id name = selection.district().id(selection.number());
            reads.constant(state.byName(), name.first(), name.last());
            reads.send();
        }
        Id id = state.select(selection);
        reads.guarded(state.customers(), id);
        return id;
    }

    private void orderStatus(Selection selection) throws Exception {
        Id customer = customer(selection);
        reads.last(state.byCustomer(), customer.first(), customer.last());
        reads.send();
        for (Pair last : state.byCustomer().keySet()) {
            order(selection.district().id(last.second()));
        }
    }

    /** An order's lines change only together with the order, so its guard covers them. */
    private void order(Id id) {
        reads.guarded(state.orders(), id);
        reads.range(state.lines(), id.first(), id.last());
    }

    /** A district's oldest new order stays the oldest until it is delivered. A district without one must get none. */
    private void delivery(int warehouse) throws Exception {
        for (int number = 1; number <= TpccState.DISTRICTS; number++) {
            District district = new District(warehouse, number);
            reads.first(state.newOrders(), district.id(0), district.id(Integer.MAX_VALUE));
        }
        reads.send();
        for (int number = 1; number <= TpccState.DISTRICTS; number++) {
            District district = new District(warehouse, number);
            if (state.undelivered(district).isEmpty()) {
                reads.guarded(state.nextOrders(), district);
            }
        }
        state.newOrders().keySet().forEach(this::order);
        reads.send();
        state.orders()
                .forEach((id, order) ->
                        reads.guarded(state.customers(), id.inDistrict().id(order.customer())));
    }

    private void stockLevel(District district) throws Exception {
        reads.guarded(state.nextOrders(), district);
        reads.send();
        int next = Workload.get(state.nextOrders(), district);
        reads.range(
                state.lines(),
                district.id(next - TpccState.RECENT_ORDERS).first(),
                district.id(next).first());
        reads.send();
        state.recentStock(district).forEach(id -> reads.guarded(state.stock(), id));
    }
}
