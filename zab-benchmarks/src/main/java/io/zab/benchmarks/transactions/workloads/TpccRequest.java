package io.zab.benchmarks.transactions.workloads;

import io.zab.Tag;
import io.zab.benchmarks.transactions.workloads.TpccState.District;
import java.util.List;

/** The inputs of TPC-C's five transactions. */
sealed interface TpccRequest {
    /** Selects the customer with this number, or the middle one of those whose last name has it. */
    record Selection(District district, boolean byName, int number) {}

    record Wanted(int item, int supplier, int quantity) {}

    /** @param lines sorted by item and supplier, so that PostgreSQL's row locks cannot deadlock */
    @Tag(1)
    record NewOrder(District district, int customer, long millis, List<Wanted> lines) implements TpccRequest {}

    @Tag(2)
    record Payment(District district, Selection customer, long cents, long id) implements TpccRequest {}

    @Tag(3)
    record OrderStatus(Selection customer) implements TpccRequest {}

    @Tag(4)
    record Delivery(int warehouse, int carrier, long millis) implements TpccRequest {}

    @Tag(5)
    record StockLevel(District district, int threshold) implements TpccRequest {}
}
