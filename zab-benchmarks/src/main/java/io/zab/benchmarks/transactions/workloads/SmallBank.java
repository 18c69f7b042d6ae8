package io.zab.benchmarks.transactions.workloads;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** SmallBank: five transactions on savings and checking accounts, and a payment between two customers. */
public final class SmallBank extends PortableWorkload<SmallBank.State, SmallBank.Request> {
    private static final long INITIAL_CENTS = 1_000_000;
    private static final long PENALTY_CENTS = 100;
    private static final int HOT_CUSTOMERS = 100;
    private static final int HOT_PERCENT = 25;

    record State(Map<Integer, String> names, Map<Integer, Long> savings, Map<Integer, Long> checking) {}

    enum Kind {
        BALANCE,
        DEPOSIT_CHECKING,
        TRANSACT_SAVINGS,
        WRITE_CHECK,
        AMALGAMATE,
        SEND_PAYMENT;

        /** SQL ignores the case of the function's name. */
        private final String sql = "SELECT " + name() + "(?, ?, ?)";

        private boolean hasReceiver() {
            return this == AMALGAMATE || this == SEND_PAYMENT;
        }
    }

    private static final Kind[] KINDS = Kind.values();

    record Request(Kind kind, int customer, int receiver, long cents) {}

    private final int customers;

    public SmallBank(int customers) {
        super(State.class, Request.class, 1);
        this.customers = customers;
    }

    @Override
    public State empty() {
        return new State(new HashMap<>(), new HashMap<>(), new HashMap<>());
    }

    @Override
    void fill(State state) {
        for (int customer = 0; customer < customers; customer++) {
            state.names.put(customer, "customer-" + customer);
            state.savings.put(customer, INITIAL_CENTS);
            state.checking.put(customer, INITIAL_CENTS);
        }
    }

    /** A quarter are payments, and each other kind has 15%. */
    @Override
    public Request next(RandomGenerator random, int node) {
        Kind kind = KINDS[Math.min(random.nextInt(100) / 15, Kind.SEND_PAYMENT.ordinal())];
        int customer = customer(random);
        int receiver;
        do {
            receiver = customer(random);
        } while (receiver == customer);
        long cents = Inputs.between(random, 1, 2_000);
        return new Request(
                kind, customer, receiver, kind == Kind.TRANSACT_SAVINGS && random.nextBoolean() ? -cents : cents);
    }

    private int customer(RandomGenerator random) {
        return random.nextInt(100) < HOT_PERCENT
                ? random.nextInt(HOT_CUSTOMERS)
                : random.nextInt(HOT_CUSTOMERS, customers);
    }

    @Override
    public boolean isReadOnly(Request request) {
        return request.kind == Kind.BALANCE;
    }

    /** Returns the balance, or the cents that were moved or added. */
    @Override
    public long apply(State state, Request request) {
        int customer = request.customer;
        long cents = request.cents;
        if (!state.names.containsKey(customer)
                || (request.kind.hasReceiver() && !state.names.containsKey(request.receiver))) {
            return 0;
        }
        return switch (request.kind) {
            case BALANCE -> balance(state, customer);
            case DEPOSIT_CHECKING -> add(state.checking, customer, cents);
            case TRANSACT_SAVINGS -> get(state.savings, customer) + cents < 0 ? 0 : add(state.savings, customer, cents);
            case WRITE_CHECK ->
                add(state.checking, customer, balance(state, customer) < cents ? -cents - PENALTY_CENTS : -cents);
            case AMALGAMATE -> {
                long all = balance(state, customer);
                state.savings.put(customer, 0L);
                state.checking.put(customer, 0L);
                yield add(state.checking, request.receiver, all);
            }
            case SEND_PAYMENT -> {
                if (get(state.checking, customer) < cents) {
                    yield 0;
                }
                add(state.checking, customer, -cents);
                yield add(state.checking, request.receiver, cents);
            }
        };
    }

    private static long balance(State state, int customer) {
        return get(state.savings, customer) + get(state.checking, customer);
    }

    private static long add(Map<Integer, Long> accounts, int customer, long cents) {
        accounts.merge(customer, cents, Long::sum);
        return cents;
    }

    @Override
    public void count(Request request, long cents, AtomicLongArray counters) {
        if (!isReadOnly(request) && !request.kind.hasReceiver()) {
            counters.addAndGet(0, cents);
        }
    }

    @Override
    public void check(State state, long[] counters) {
        long total = Stream.concat(state.savings.values().stream(), state.checking.values().stream())
                .mapToLong(Long::longValue)
                .sum();
        requireEqual("The bank's total", total, 2 * INITIAL_CENTS * customers + counters[0]);
        requireEqual(
                "The number of negative savings",
                state.savings.values().stream().filter(cents -> cents < 0).count(),
                0);
    }

    @Override
    public String schema() {
        return "smallbank.sql";
    }

    @Override
    public Call call(Request request) {
        return new Call(request.kind.sql, request.customer, request.receiver, request.cents);
    }

    @Override
    public KeyValueLayout<?, Request> keyValueLayout() {
        return new KeyValueLayout<>(this, SmallBank::fetch, Set.of());
    }

    private static void fetch(State state, Request request, Reads reads) {
        reads.constant(state.names, request.customer);
        if (request.kind != Kind.DEPOSIT_CHECKING && request.kind != Kind.SEND_PAYMENT) {
            reads.guarded(state.savings, request.customer);
        }
        if (request.kind != Kind.TRANSACT_SAVINGS) {
            reads.guarded(state.checking, request.customer);
        }
        if (request.kind.hasReceiver()) {
            reads.constant(state.names, request.receiver);
            reads.guarded(state.checking, request.receiver);
        }
    }
}
