package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Edits the production page's classes into their next release, whose command and snapshot have an added field. A booking's
 * query string is its note, and {@code /audit} lists each seat with its note and the length of its guest.
 */
final class SecondRelease {
    private String source;

    private SecondRelease(String source) {
        this.source = source;
    }

    static String edit(String source) {
        SecondRelease release = new SecondRelease(source);
        if (source.contains("class Seats ")) {
            release.editStateMachine();
        } else if (source.contains("class SeatsService ")) {
            release.editService();
        }
        return release.source;
    }

    static String auditLine(String seat, String guest, String note) {
        return seat + " " + guest.length() + " " + note;
    }

    private void editStateMachine() {
        replace("\"seats\", 1,", "\"seats\", 2,");
        replace("record Book(String seat, String guest) implements Command {}", """
                record Book(String seat, String guest, @Since(2) String note) implements Command {
                    Book(String seat, String guest) {
                        this(seat, guest, "");
                    }
                }
                """);
        replace("record State(Map<String, String> guests) {}", """
                record State(Map<String, String> guests, @Since(2) Map<String, String> notes) {}

                private final TreeMap<String, String> notes = new TreeMap<>();

                String audit() {
                    var lines = new StringJoiner("\\n");
                    guests.forEach((seat, guest) -> lines.add(seat + " " + guest.length() + " " + notes.getOrDefault(seat, "")));
                    return lines.toString();
                }
                """);
        replace("return guests.size();", """
                if (!book.note().isEmpty()) {
                    notes.put(book.seat(), book.note());
                }
                return guests.size();
                """);
        replace("new State(new TreeMap<>(guests))", "new State(new TreeMap<>(guests), new TreeMap<>(notes))");
        replace("guests.putAll(Codec.records(State.class).read(in).guests());", """
                notes.clear();
                State state = Codec.records(State.class).read(in);
                guests.putAll(state.guests());
                notes.putAll(state.notes());
                """);
    }

    private void editService() {
        replace("path[3])", "path[3], java.util.Objects.toString(call.getRequestURI().getQuery(), \"\"))");
        replace("http.start();", """
                http.createContext("/audit", call -> replyLater(call, seats.read(Seats::audit)));
                http.start();
                """);
    }

    private void replace(String text, String replacement) {
        assertThat(source).containsOnlyOnce(text);
        source = source.replace(text, replacement);
    }
}
