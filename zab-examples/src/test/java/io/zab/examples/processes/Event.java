package io.zab.examples.processes;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.StringJoiner;

/**
 * One line of a {@link RecipeNode}'s standard output.
 *
 * @param time the host's monotonic clock, which all processes share
 */
record Event(long time, Kind kind, List<String> words) {
    private static final PrintStream OUT =
            new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);

    enum Kind {
        /** No arguments. The node accepts commands. */
        STARTED,
        /** The leader's id or 0 if the node is not ready, the last zxid, then the registered keys. */
        STATUS,
        /** The command's number, "ok" or "failed", then the result or the exception. */
        REPLY,
        /** A resource and a token. The hold was valid at this time. */
        VALID,
        /** A lock and a token. The holder is about to release it. */
        RELEASING,
        /** A lock and a token. Reads the lock's register; the test answers with the command "value". */
        READ,
        /** A lock, a token and a value. Writes the lock's register. */
        WRITE,
        /** A message that the queue has accepted. */
        OFFERED,
        /** A message and a token. */
        DELIVERED,
        /** A message that the consumer keeps without acknowledging it. */
        KEPT,
        /** A message and a token. An acknowledgement is about to be sent. */
        ACKING,
        /** A message, a token, and the result of the acknowledgement. */
        ACKED,
        /** The description of a failure that no fault explains. */
        ERROR
    }

    static void emit(Kind kind, Object... words) {
        emitAt(System.nanoTime(), kind, words);
    }

    /** Writes the line in one piece, so that it is either complete or absent after {@code kill -9}. */
    static void emitAt(long time, Kind kind, Object... words) {
        StringJoiner line = new StringJoiner(" ").add(Long.toString(time)).add(kind.name());
        for (Object word : words) {
            line.add(String.valueOf(word).replace('\n', ' '));
        }
        OUT.print(line + "\n");
    }

    static Event parse(String line) {
        List<String> words = List.of(line.split(" "));
        return new Event(Long.parseLong(words.get(0)), Kind.valueOf(words.get(1)), words.subList(2, words.size()));
    }

    String word(int index) {
        return words.get(index);
    }

    long number(int index) {
        return Long.parseLong(words.get(index));
    }

    List<String> wordsFrom(int index) {
        return words.subList(index, words.size());
    }
}
