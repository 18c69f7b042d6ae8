package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Edits the production page's classes into their next release, whose record has an added map. A booking's
 * query string is its note, and {@code /audit} lists each seat with its note and the length of its guest.
 */
final class SecondRelease {
    private String source;

    private SecondRelease(String source) {
        this.source = source;
    }

    static String edit(String source) {
        SecondRelease release = new SecondRelease(source);
        if (source.contains("record Seats(")) {
            release.editRecord();
        } else if (source.contains("class SeatsService ")) {
            release.editService();
        }
        return release.source;
    }

    static String auditLine(String seat, String guest, String note) {
        return seat + " " + guest.length() + " " + note;
    }

    private void editRecord() {
        replace("record Seats(SortedMap<String, String> guests) {", """
                record Seats(SortedMap<String, String> guests, @io.zab.Since(2) Map<String, String> notes) {
                    void book(String seat, String guest, String note) {
                        book(seat, guest);
                        if (!note.isEmpty()) {
                            notes.put(seat, note);
                        }
                    }

                    String audit() {
                        var lines = new StringJoiner("\\n");
                        guests.forEach((seat, guest) -> lines.add(seat + " " + guest.length() + " " + notes.getOrDefault(seat, "")));
                        return lines.toString();
                    }
                """);
    }

    private void editService() {
        replace("path[3])", "path[3], java.util.Objects.toString(call.getRequestURI().getQuery(), \"\"))");
        replace(
                "seats.read().join().list()",
                "path[1].equals(\"audit\") ? seats.read().join().audit() : seats.read().join().list()");
        replace("http.start();", """
                http.createContext("/audit", call -> handle(call, seats));
                http.start();
                """);
    }

    private void replace(String text, String replacement) {
        assertThat(source).containsOnlyOnce(text);
        source = source.replace(text, replacement);
    }
}
