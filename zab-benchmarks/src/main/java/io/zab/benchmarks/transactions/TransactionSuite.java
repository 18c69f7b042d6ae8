package io.zab.benchmarks.transactions;

import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.WarmUp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Warms up and measures the systems of one round trip. A load that fails, or whose check fails, is left out of the tables. */
record TransactionSuite(Map<Contender, Store> stores, List<Row> rows, Duration roundTrip, Runner runner) {
    /** @param ramp how long each system runs on a row's new data before the first measurement */
    record Plan(Duration ramp, Duration measured, int repetitions) {}

    /** Divides each turn among all loads of these systems, on data that is discarded afterwards. */
    void warmUp(String subject, List<Contender> systems, WarmUp warmUp) {
        List<Store.Session> sessions = new ArrayList<>();
        runner.attempt(subject, () -> {
            for (Row row : rows) {
                for (Contender system : systemsOf(row)) {
                    if (systems.contains(system)) {
                        sessions.add(storeOf(system).open(row));
                    }
                }
            }
            if (!sessions.isEmpty()) {
                warmUp.run(subject, turn -> runEach(sessions, turn.measured()));
            }
        });
        sessions.forEach(session -> runner.attempt(subject, session::close));
    }

    private static double runEach(List<Store.Session> sessions, Duration turn) throws Exception {
        Timing share = new Timing(Duration.ZERO, turn.dividedBy(sessions.size()).plusMillis(1));
        double rates = 0;
        for (Store.Session session : sessions) {
            rates += session.run(share).perSecond();
        }
        return rates / sessions.size();
    }

    void measure(Plan plan, TransactionTables tables) {
        rows.forEach(row -> measure(row, plan, tables));
    }

    private void measure(Row row, Plan plan, TransactionTables tables) {
        Map<Contender, Store.Session> sessions = new EnumMap<>(Contender.class);
        Map<Contender, List<Result>> results = new EnumMap<>(Contender.class);
        for (Contender system : systemsOf(row)) {
            runner.attempt(subject(row, system), () -> {
                Store.Session session = storeOf(system).open(row);
                sessions.put(system, session);
                runner.log(subject(row, system), "loaded");
                session.run(new Timing(Duration.ZERO, plan.ramp));
                results.put(system, new ArrayList<>());
            });
        }
        for (var turn : Runner.turns(List.of(row), this::systemsOf, plan.repetitions)) {
            Contender system = turn.system();
            List<Result> own = results.get(system);
            if (own != null) {
                Store.Session session = Objects.requireNonNull(sessions.get(system));
                runner.attempt(
                        subject(row, system),
                        () -> own.add(logged(subject(row, system), session.run(Timing.afterRamp(plan.measured)))),
                        _ -> results.remove(system));
            }
        }
        sessions.forEach((system, session) -> {
            List<Result> own = results.get(system);
            if (own != null) {
                runner.attempt(subject(row, system), () -> {
                    session.check();
                    runner.log(subject(row, system), "checked");
                    tables.add(row, roundTrip, system, storeOf(system).title(), own);
                });
            }
            runner.attempt(subject(row, system), session::close);
        });
    }

    private Result logged(String subject, Result result) {
        runner.log(
                subject,
                Figures.number(result.perSecond()) + " per second, " + Figures.number(result.runsPerTransaction())
                        + " runs each");
        return result;
    }

    private List<Contender> systemsOf(Row row) {
        return stores.keySet().stream().filter(row::runsOn).toList();
    }

    private Store storeOf(Contender system) {
        return Objects.requireNonNull(stores.get(system));
    }

    private String subject(Row row, Contender system) {
        return row + ", " + Figures.number(roundTrip.toNanos() / 1e6) + " ms, " + system;
    }
}
