package io.zab.examples.processes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The test's side of one {@link RecipeNode} process. Its reported state is guarded by the {@link History}. */
final class Member {
    record Reply(boolean ok, String text) {}

    /** @param leader 0 if the node is not a ready voting member */
    record Status(long time, int leader, long lastZxid, List<String> keys) {}

    final int id;
    /** Differs for each process of a node. */
    final String name;

    private final History history;
    private final ChildJvm jvm;
    private final Thread reader = new Thread(this::readEvents);
    private final long launchedAt = System.nanoTime();
    private final Map<Long, Reply> replies = new HashMap<>();
    private Status status = new Status(launchedAt, 0, 0, List.of());
    private long zxidChangedAt;
    private String keptMessage;
    private long commands;
    private volatile boolean ending;

    Member(int id, String name, Path directory, List<String> settings, History history) throws IOException {
        this.id = id;
        this.name = name;
        this.history = history;
        List<String> arguments = new ArrayList<>(settings);
        arguments.addAll(List.of("id=" + id, "name=" + name, "data=" + dataDirectory(directory, id)));
        jvm = new ChildJvm(
                System.getProperty("java.class.path"),
                RecipeNode.class.getName(),
                arguments,
                directory.resolve(name + ".log"),
                true);
        history.add(this);
        reader.setDaemon(true);
        reader.start();
    }

    static Path dataDirectory(Path directory, int id) {
        return directory.resolve("data-" + id);
    }

    Status status() {
        return history.read(() -> status);
    }

    /** Returns the time of the first status report with the current last zxid. */
    long zxidChangedAt() {
        return history.read(() -> zxidChangedAt);
    }

    String key() {
        return RecipeNode.MEMBERS + name;
    }

    // ---- Commands

    Reply ask(String command) throws InterruptedException {
        long number = ++commands;
        send(number + " " + command);
        history.await(name + " answers " + command, () -> replies.containsKey(number));
        return history.read(() -> replies.remove(number));
    }

    /** Repeats a command until it succeeds, and returns its result. */
    String require(String command) throws InterruptedException {
        long until = System.nanoTime() + ChildJvm.DEADLINE.toNanos();
        Reply reply = ask(command);
        while (!reply.ok) {
            assertThat(until - System.nanoTime())
                    .as("time left for %s at %s, which failed with %s", command, name, reply.text)
                    .isPositive();
            reply = ask(command);
        }
        return reply.text;
    }

    /** Makes the consumer keep its next message without acknowledging it, and returns that message. */
    String keepMessage() throws InterruptedException {
        synchronized (history) {
            keptMessage = null;
        }
        require("keep-message");
        history.await(name + " keeps a message", () -> keptMessage != null);
        return history.read(() -> keptMessage);
    }

    private void send(String line) {
        OutputStream in = jvm.process().getOutputStream();
        try {
            in.write((line + "\n").getBytes(UTF_8));
            in.flush();
        } catch (IOException e) {
            onUnexpected("does not accept commands: " + e);
        }
    }

    // ---- The process

    void signal(String signal) throws IOException, InterruptedException {
        jvm.signal(signal);
    }

    void kill() {
        ending = true;
        jvm.kill();
    }

    void stop() throws IOException, InterruptedException {
        ending = true;
        jvm.stop();
    }

    /** Waits until the process has exited and all its events are recorded. */
    void awaitEnd() throws InterruptedException {
        jvm.awaitExit();
        reader.join(ChildJvm.DEADLINE.toMillis());
        assertThat(reader.isAlive()).as("the output of %s is still open", name).isFalse();
    }

    String describe() {
        return ending ? name + " was ended" : name + ": " + status + "\n" + jvm.logTail();
    }

    // ---- Events

    private void readEvents() {
        try (BufferedReader out = jvm.process().inputReader(UTF_8)) {
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                Event event = Event.parse(line);
                synchronized (history) {
                    record(event);
                }
            }
            onUnexpected("has exited");
        } catch (IOException | RuntimeException e) {
            history.onError("Cannot process the output of " + name + ": " + e);
        }
    }

    private void onUnexpected(String what) {
        if (!ending) {
            history.onError(name + " " + what);
        }
    }

    private void record(Event event) {
        switch (event.kind()) {
            case STARTED -> {
                if (event.time() < launchedAt || event.time() > System.nanoTime()) {
                    history.onError("System.nanoTime() is not comparable between processes on this system");
                }
            }
            case STATUS -> {
                if (event.number(1) != status.lastZxid) {
                    zxidChangedAt = event.time();
                }
                status = new Status(event.time(), (int) event.number(0), event.number(1), event.wordsFrom(2));
                history.notifyAll();
            }
            case REPLY -> {
                replies.put(
                        event.number(0), new Reply(event.word(1).equals("ok"), String.join(" ", event.wordsFrom(2))));
                history.notifyAll();
            }
            case VALID -> history.holds.onValid(event.word(0), name, event.number(1), event.time());
            case RELEASING -> history.holds.onReleasing(event.word(0), event.number(1));
            case READ ->
                send("value " + event.word(0) + " "
                        + history.registers.get(event.word(0)).read(event.number(1)));
            case WRITE -> history.registers.get(event.word(0)).write(event.number(1), event.number(2));
            case KEPT -> keptMessage = event.word(0);
            case OFFERED, DELIVERED, ACKING, ACKED -> history.messages.record(event);
            case ERROR -> onUnexpected("failed: " + String.join(" ", event.words()));
        }
    }
}
