package io.zab.testkit.internal.scenario;

import io.zab.PeerId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Executes scenario commands. Protocol rounds and applies run immediately. Messages, disks and time advance only on
 * command.
 */
final class ScenarioRunner {
    private static final long TICK = 10_000_000;

    private final ScenarioEnvironment world = new ScenarioEnvironment();
    private final HostCommands hostCommands = new HostCommands(world);
    private final LinkCommands linkCommands = new LinkCommands(world);
    private final ClientCommands clientCommands = new ClientCommands(world);
    private final StateFormat stateFormat = new StateFormat(world);
    private final Expectations expectations = new Expectations(world);

    List<String> takeObserved() {
        return world.output.take();
    }

    /** Returns the coverage marks hit so far. */
    Set<Enum<?>> marks() {
        return world.output.marks;
    }

    void command(String line) {
        CommandArguments words = CommandArguments.of(line);
        try {
            run(words.at(0), words.rest());
        } catch (IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("\"" + line + "\" is missing an argument", e);
        } catch (IOException e) {
            throw new UncheckedIOException(line, e);
        }
        world.runAtOnce();
        takeDownEnded();
    }

    private void run(String verb, CommandArguments words) throws IOException {
        switch (verb) {
            case "cluster" -> hostCommands.cluster(words);
            case "crash" -> hostCommands.crash(actor(words), words);
            case "fail" -> actor(words).disk.failNextSync();
            case "wipe" -> hostCommands.wipe(actor(words));
            case "remove" -> hostCommands.remove(actor(words), words.rest());
            case "corrupt", "damage" -> hostCommands.corrupt(actor(words), words.at(1));
            case "copy" -> hostCommands.copy(actor(words));
            case "rollback", "putback" -> hostCommands.rollBack(actor(words));
            case "restart" -> hostCommands.restart(actor(words), words);
            case "pause" -> actor(words).paused = true;
            case "resume" -> actor(words).paused = false;
            case "elect" -> elect(words);
            case "candidate" -> {
                actor(words).live().input(quorumPeers -> quorumPeers.peer().declareCandidate());
            }
            case "follow" -> follow(actor(words), PeerId.of(words.number(1)));
            case "propose" -> clientCommands.propose(actor(words), words.rest());
            case "read" -> clientCommands.read(actor(words), words.rest());
            case "transfer" -> clientCommands.transfer(actor(words), words.rest());
            case "change" -> clientCommands.change(actor(words), words.rest());
            case "leave" -> clientCommands.leave(actor(words));
            case "deliver" -> linkCommands.deliver(words);
            case "exchange" -> linkCommands.exchange(words);
            case "overtake" -> linkCommands.overtake(words);
            case "break" -> world.unlink(actor(words), actor(words.rest()));
            case "link" -> world.link(actor(words), actor(words.rest()));
            case "cut" -> linkCommands.cut(words);
            case "heal" -> linkCommands.heal();
            case "write" -> world.write(actor(words));
            case "sync" -> world.sync(actor(words));
            case "stall" -> actor(words).stalled = true;
            case "applystall" -> {
                long nanos = words.number(1) * 1_000_000L;
                actor(words).live().input(watched -> watched.applyStalled(nanos));
            }
            case "applyhold" -> actor(words).holdsApply = true;
            case "unstall" -> actor(words).stalled = false;
            case "settle" -> {
                settle();
                stateFormat.summary();
            }
            case "wait" -> pass(words.number(0), false);
            case "run" -> {
                pass(words.number(0), true);
                stateFormat.summary();
            }
            case "show" -> stateFormat.show(words);
            case "expect" -> expectations.check(words);
            default -> throw new IllegalArgumentException("unknown command " + verb);
        }
    }

    private ScenarioPeer actor(CommandArguments words) {
        return world.actor(words.number(0));
    }

    private static void follow(ScenarioPeer actor, PeerId leader) {
        actor.forgetNotificationsFrom(leader.value());
        actor.live().input(quorumPeers -> quorumPeers.peer().declareFollower(leader));
    }

    /** Forces a leader and its followers, regardless of votes, and runs until the cluster is idle. */
    private void elect(CommandArguments words) {
        ScenarioPeer leader = actor(words);
        TreeSet<Integer> followers = new TreeSet<>();
        if (words.count() > 1) {
            words.from(2).list().forEach(word -> followers.add(CommandArguments.number(word)));
        } else {
            followers.addAll(leader.links.keySet());
        }
        PeerId leaderId = PeerId.of(leader.id);
        world.output.quiet = true;
        leader.live().input(quorumPeers -> quorumPeers.peer().declareCandidate());
        world.runAtOnce();
        world.actors.values().forEach(actor -> actor.forgetNotificationsFrom(leader.id));
        followers.forEach(id ->
                world.actor(id).live().input(quorumPeers -> quorumPeers.peer().declareFollower(leaderId)));
        settle();
        stateFormat.summary();
    }

    private void settle() {
        do {
            world.settle();
        } while (takeDownEnded());
    }

    private boolean takeDownEnded() {
        Map<Integer, Boolean> gone = world.takeGone();
        gone.forEach((id, power) -> hostCommands.down(world.actor(id), power));
        return !gone.isEmpty();
    }

    private void pass(int millis, boolean auto) {
        for (long end = world.now() + millis * 1_000_000L; world.now() < end; ) {
            world.pass(TICK);
            for (ScenarioPeer actor : world.actors.values()) {
                Runnable tick = actor.paused ? null : actor.ticks.poll();
                if (tick != null) {
                    tick.run();
                }
            }
            if (auto) {
                settle();
            } else {
                world.runAtOnce();
                takeDownEnded();
            }
        }
    }
}
