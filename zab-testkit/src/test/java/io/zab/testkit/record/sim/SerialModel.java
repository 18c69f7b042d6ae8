package io.zab.testkit.record.sim;

import io.zab.record.state.Patch;
import io.zab.record.state.RecordState;
import io.zab.record.update.Attempt;
import io.zab.record.update.Outcome;
import io.zab.record.update.Run;
import io.zab.record.view.ReadObserver;
import io.zab.record.view.Views;
import io.zab.testkit.record.sim.SimUpdate.End;
import io.zab.testkit.record.sim.SimUpdate.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Repeats the functions of each command, one at a time, on the JDK's collections. It knows nothing about reads,
 * revisions of keys or turns, and compares only results and contents.
 */
final class SerialModel {
    /** A place in the serial order. */
    private record Position(int revision, int index) {
        boolean precedes(Position other) {
            return revision != other.revision ? revision < other.revision : index < other.index;
        }
    }

    /** What a function did in the model. */
    private record Repeated(boolean threw, String seen, Store after) {
        static Repeated of(SimUpdate update, Result result, Store before) {
            Store after = before.copy();
            try {
                return new Repeated(false, update.program.run(after, result.salt), after);
            } catch (Program.Rejected e) {
                return new Repeated(true, e.getMessage(), before);
            }
        }

        boolean matches(Run<Store> run, Result result) {
            return threw == (run.outcome() instanceof Outcome.Threw) && seen.equals(result.getMessage());
        }
    }

    private final RecordRun run;

    /** The contents at each revision. */
    private final List<Store> versions = new ArrayList<>(List.of(Store.empty()));

    private final Map<Long, Attempt<Store>> proposed = new HashMap<>();
    private final Set<Long> chained = new HashSet<>();

    /** The revision that each winning command has made, by its id. */
    private final Map<Long, Integer> revisions = new HashMap<>();

    private final Map<Run<Store>, Position> won = new IdentityHashMap<>();

    /** The positions of each process's updates, by their numbers. */
    private final Map<SimNode, NavigableMap<Long, Position>> placed = new IdentityHashMap<>();

    SerialModel(RecordRun run) {
        this.run = run;
    }

    int revision() {
        return versions.size() - 1;
    }

    /** Checks that the runs saw what they would if the commands that they build on were repeated on their base. */
    void onProposed(Patch patch, Attempt<Store> attempt) {
        proposed.put(patch.id(), attempt);
        if (patch.chained()) {
            chained.add(patch.id());
        }
        long first = patch.id();
        while (chained.contains(first) && revisions.getOrDefault(first - 1, Integer.MAX_VALUE) > patch.base()) {
            first--;
        }
        Store model = versions.get((int) patch.base());
        for (long id = first; id - patch.id() <= 0; id++) {
            for (Run<Store> each : proposed.get(id).runs()) {
                Result result = resultOf(each);
                if (result != null && (each.writes() || id == patch.id())) {
                    Repeated serial = Repeated.of((SimUpdate) each.update(), result, model);
                    run.check(
                            id != patch.id() || serial.matches(each, result),
                            "Opaque",
                            "%s saw %s, but sees %s after the earlier updates of its node",
                            each.update(),
                            result.getMessage(),
                            serial.seen());
                    model = serial.after();
                }
            }
        }
    }

    /** Called when the first node applies a winning command. */
    void onWon(Patch patch, RecordState state) {
        Store model = versions.getLast();
        int index = 0;
        for (Run<Store> each : proposed.get(patch.id()).runs()) {
            SimUpdate update = (SimUpdate) each.update();
            Position position = new Position(revision() + 1, index++);
            won.put(each, position);
            Result result = resultOf(each);
            if (result != null) {
                Repeated serial = Repeated.of(update, result, model);
                run.check(
                        serial.matches(each, result),
                        "Serializable",
                        "%s saw %s, but sees %s in the log's order",
                        update,
                        result.getMessage(),
                        serial.seen());
                model = serial.after();
            }
            if (each.writes()) {
                run.check(!update.applied, "AppliedOnce", "%s was applied twice", update);
                run.check(update.end != End.NOT_APPLIED, "NotApplied", "%s had failed as not applied", update);
                run.check(update.end != End.ANSWERED, "AppliedOnce", "%s was applied after its answer", update);
                update.applied = true;
                place(update, position);
            }
        }
        versions.add(model);
        revisions.put(patch.id(), revision());
        Store real = Views.of(RecordRun.SCHEMA, state, ReadObserver.NONE);
        run.check(model.equals(real), "Serializable", "the state is %s, but the model's is %s", real, model);
        run.check(run.isActivated() || model.added().isEmpty(), "Parked", "an inactive map was written");
    }

    /** Returns null for a run whose effect was withheld. */
    private Result resultOf(Run<Store> each) {
        return switch (each.outcome()) {
            case Outcome.Returned(Object result) -> (Result) result;
            case Outcome.Threw(Result result) -> result;
            case Outcome.Threw(Throwable thrown) -> throw new AssertionError(each.update() + " failed", thrown);
            case Outcome.TooLarge _, Outcome.Refused _, Outcome.Parked _ -> null;
        };
    }

    /** Called before a caller learns the outcome of this run, on a node that has applied {@code head}. */
    void onAnswer(Run<Store> each, RecordState head) {
        SimUpdate update = (SimUpdate) each.update();
        run.check(
                head.revision() >= update.earliestRevision,
                "RealTimeOrder",
                "%s is answered without a command that preceded its call",
                update);
        run.check(update.applied == each.writes(), "AppliedOnce", "%s is answered by the wrong run", update);
        Result result = resultOf(each);
        Position position = won.get(each);
        if (position == null && result != null) {
            run.count(Activity.BARRIER_ANSWERS);
            position = findPosition(each, result);
        }
        if (position != null && !each.writes()) {
            place(update, position);
        }
    }

    /** Returns the first state between an update's call and its answer that explains a run without a command. */
    private Position findPosition(Run<Store> each, Result result) {
        SimUpdate update = (SimUpdate) each.update();
        Map.Entry<Long, Position> previous = positionsOf(update).lowerEntry(update.number);
        int from = Math.max(
                update.earliestRevision,
                previous == null ? 0 : previous.getValue().revision());
        for (int revision = from; revision <= revision(); revision++) {
            Repeated serial = Repeated.of(update, result, versions.get(revision));
            if (serial.matches(each, result) && serial.after().equals(versions.get(revision))) {
                return new Position(revision, Integer.MAX_VALUE);
            }
        }
        throw run.violation(
                "RealTimeOrder",
                "%s saw %s and changed nothing, which no revision from %d to %d explains",
                update,
                result.getMessage(),
                from,
                revision());
    }

    /** Later updates may overtake one that was parked, or whose caller has stopped waiting. */
    private void place(SimUpdate update, Position position) {
        if (update.parked || update.end != null) {
            return;
        }
        NavigableMap<Long, Position> positions = positionsOf(update);
        Map.Entry<Long, Position> earlier = positions.lowerEntry(update.number);
        Map.Entry<Long, Position> later = positions.higherEntry(update.number);
        run.check(
                earlier == null || !position.precedes(earlier.getValue()),
                "NodeOrder",
                "%s at %s overtook %s",
                update,
                position,
                earlier);
        run.check(
                later == null || !later.getValue().precedes(position),
                "NodeOrder",
                "%s at %s was overtaken by %s",
                update,
                position,
                later);
        positions.put(update.number, position);
    }

    private NavigableMap<Long, Position> positionsOf(SimUpdate update) {
        return placed.computeIfAbsent(update.node, _ -> new TreeMap<>());
    }
}
