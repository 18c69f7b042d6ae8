package io.zab.benchmarks.transactions.workloads;

import io.zab.Tag;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * YCSB's workload A: half of the transactions read a row of ten fields, and half replace one field. Each value begins with the
 * number of its field among all rows' fields, so that a caller can check what it reads.
 */
public final class Ycsb extends PortableWorkload<Ycsb.State, Ycsb.Request> {
    static final int FIELDS = 10;

    private static final int FIELD_LENGTH = 100;
    private static final int NUMBER_LENGTH = 10;
    private static final double ZIPF_EXPONENT = 0.99;

    private static final List<String> UPDATES = IntStream.range(0, FIELDS)
            .mapToObj(field -> "UPDATE users SET f" + field + " = ? WHERE key = ? RETURNING 0")
            .toList();

    record Row(
            String f0,
            String f1,
            String f2,
            String f3,
            String f4,
            String f5,
            String f6,
            String f7,
            String f8,
            String f9) {
        static Row of(String[] f) {
            return new Row(f[0], f[1], f[2], f[3], f[4], f[5], f[6], f[7], f[8], f[9]);
        }

        String[] fields() {
            return new String[] {f0, f1, f2, f3, f4, f5, f6, f7, f8, f9};
        }
    }

    record State(Map<String, Row> users) {}

    sealed interface Request {}

    @Tag(1)
    record Read(int row) implements Request {}

    @Tag(2)
    record Update(int row, int field, String value) implements Request {}

    final int rows;

    /** The sum of the weights of all rows up to each one. */
    private final double[] weights;

    public Ycsb(int rows) {
        super(State.class, Request.class, rows * FIELDS);
        this.rows = rows;
        weights = IntStream.rangeClosed(1, rows)
                .mapToDouble(rank -> Math.pow(rank, -ZIPF_EXPONENT))
                .toArray();
        Arrays.parallelPrefix(weights, Double::sum);
    }

    /** Scatters the popular rows over the keys. */
    static String key(int row) {
        return "user" + Long.toUnsignedString(new SplittableRandom(row).nextLong());
    }

    static String initialValue(int row, int field) {
        return value(row, field, '=', new SplittableRandom(row * FIELDS + field));
    }

    private static String value(int row, int field, char mark, RandomGenerator random) {
        String number = String.valueOf(row * FIELDS + field);
        return "0".repeat(NUMBER_LENGTH - number.length())
                + number
                + mark
                + Inputs.text(random, FIELD_LENGTH - NUMBER_LENGTH - 1);
    }

    /** Returns a value's share of the result of a read. */
    static long numberOf(String value) {
        return Long.parseLong(value, 0, NUMBER_LENGTH, 10);
    }

    @Override
    public State empty() {
        return new State(new HashMap<>());
    }

    @Override
    void fill(State state) {
        for (int each = 0; each < rows; each++) {
            int row = each;
            String[] fields = new String[FIELDS];
            Arrays.setAll(fields, field -> initialValue(row, field));
            state.users.put(key(row), Row.of(fields));
        }
    }

    @Override
    public Request next(RandomGenerator random, int node) {
        int found = Arrays.binarySearch(weights, random.nextDouble(weights[rows - 1]));
        int row = found < 0 ? -found - 1 : found;
        if (random.nextBoolean()) {
            return new Read(row);
        }
        int field = random.nextInt(FIELDS);
        return new Update(row, field, value(row, field, '+', random));
    }

    @Override
    public boolean isReadOnly(Request request) {
        return request instanceof Read;
    }

    @Override
    public long apply(State state, Request request) {
        return switch (request) {
            case Read(int row) -> {
                long sum = 0;
                for (String value : get(state.users, key(row)).fields()) {
                    sum += numberOf(value);
                }
                yield sum;
            }
            case Update(int row, int field, String value) -> {
                String key = key(row);
                String[] fields = get(state.users, key).fields();
                fields[field] = value;
                state.users.put(key, Row.of(fields));
                yield 0;
            }
        };
    }

    @Override
    public void count(Request request, long result, AtomicLongArray counters) {
        switch (request) {
            case Read(int row) ->
                requireEqual(
                        "The sum of a row's field numbers",
                        result,
                        (long) row * FIELDS * FIELDS + FIELDS * (FIELDS - 1) / 2);
            case Update(int row, int field, String _) -> counters.incrementAndGet(row * FIELDS + field);
        }
    }

    @Override
    public void check(State state, long[] counters) {
        requireEqual("The number of rows", state.users.size(), rows);
        for (int row = 0; row < rows; row++) {
            String[] fields = get(state.users, key(row)).fields();
            for (int field = 0; field < FIELDS; field++) {
                checkField(row, field, fields[field], counters);
            }
        }
    }

    /** A field has its initial value exactly if no update of it was acknowledged. */
    static void checkField(int row, int field, String value, long[] counters) {
        int number = row * FIELDS + field;
        requireEqual("The number in a field", numberOf(value), number);
        if (value.equals(initialValue(row, field)) != (counters[number] == 0)) {
            throw new IllegalStateException("A field is " + value + " after " + counters[number] + " updates");
        }
    }

    @Override
    public String schema() {
        return "ycsb.sql";
    }

    @Override
    public Call call(Request request) {
        return switch (request) {
            case Read(int row) ->
                new Call("SELECT f0, f1, f2, f3, f4, f5, f6, f7, f8, f9 FROM users WHERE key = ?", key(row));
            case Update(int row, int field, String value) -> new Call(UPDATES.get(field), value, key(row));
        };
    }

    @Override
    public long result(ResultSet row) throws SQLException {
        long sum = 0;
        if (row.getMetaData().getColumnCount() == FIELDS) {
            for (int column = 1; column <= FIELDS; column++) {
                sum += numberOf(row.getString(column));
            }
        }
        return sum;
    }

    @Override
    public KeyValueLayout<?, Request> keyValueLayout() {
        return new KeyValueLayout<>(new YcsbFields(this), YcsbFields::fetch, Set.of());
    }
}
