package io.zab.server.cli;

import io.zab.http.internal.http.Keys;
import io.zab.http.internal.records.RecordRoutes;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.Command;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * A record, or one of its maps.
 *
 * @param map null for the whole record
 */
record MapName(String record, @Nullable String map) {
    /** The argument of a command that also takes a whole record. A record's name may have dots, so it can mean both. */
    static final class Argument {
        @CommandLine.Parameters(
                index = "0",
                paramLabel = "RECORD[.MAP]",
                description = "A whole record, or one of its maps.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String name;

        @CommandLine.Option(
                names = "--record",
                paramLabel = "RECORD",
                description = "The record that is meant, if the name is both a record and a map of another.")
        private @Nullable String record;

        /** @param list the response of {@code GET /records} */
        MapName resolve(Command command, Answer list) {
            return resolve(command, namesIn(list));
        }

        /** @param known the names of each record's maps */
        MapName resolve(Command command, Map<String, List<String>> known) {
            List<MapName> found = all(known).stream()
                    .filter(each -> each.toString().equals(name) && (record == null || record.equals(each.record)))
                    .toList();
            if (found.size() > 1) {
                throw command.misused(name + " is both a record and a map of another. Add --record "
                        + found.getFirst().record + " or --record " + found.getLast().record);
            } else if (found.isEmpty()) {
                throw unknown(name, known);
            }
            return found.getFirst();
        }
    }

    /** Splits a map's name at its last dot. */
    static MapName ofMap(Command command, String name) {
        int dot = name.lastIndexOf('.');
        if (dot < 1 || dot == name.length() - 1) {
            throw command.misused("\"" + Terminal.escape(name) + "\" is not RECORD.MAP. See: zab map list");
        }
        return new MapName(name.substring(0, dot), name.substring(dot + 1));
    }

    static List<Map<?, ?>> mapsOf(Map<?, ?> record) {
        return ((List<?>) Objects.requireNonNull(record.get("maps")))
                .stream().<Map<?, ?>>map(map -> (Map<?, ?>) map).toList();
    }

    private static Map<String, List<String>> namesIn(Answer list) {
        Map<String, List<String>> known = new LinkedHashMap<>();
        for (Map<?, ?> record : list.objects("records")) {
            known.put(
                    String.valueOf(record.get("name")),
                    mapsOf(record).stream()
                            .map(map -> String.valueOf(map.get("name")))
                            .toList());
        }
        return known;
    }

    private static List<MapName> all(Map<String, List<String>> known) {
        List<MapName> all = new ArrayList<>();
        known.forEach((record, maps) -> {
            all.add(new MapName(record, null));
            maps.forEach(map -> all.add(new MapName(record, map)));
        });
        return all;
    }

    static CommandFailed unknown(String name, Map<String, List<String>> known) {
        List<String> names = all(known).stream().map(MapName::toString).toList();
        return new CommandFailed(
                ExitStatus.FAILED,
                Terminal.escape("Found no record or map " + name + ". "
                        + (names.isEmpty()
                                ? "No record is visible"
                                : "These are visible: " + String.join(", ", names))));
    }

    /** @param list the response of {@code GET /records} */
    boolean hasTextKeys(Answer list) {
        return list.objects("records").stream()
                .filter(each -> record.equals(each.get("name")))
                .flatMap(each -> mapsOf(each).stream())
                .filter(each -> Objects.equals(map, each.get("name")))
                .findFirst()
                .map(each -> "text".equals(each.get("keyForm")))
                .orElseThrow(() -> unknown(toString(), namesIn(list)));
    }

    String recordPath() {
        return RecordRoutes.PATH + "/" + Keys.encode(record);
    }

    /** Returns the path for an export or a write. It ends where a parameter can follow. */
    String path() {
        return recordPath() + (map == null ? "?" : "?map=" + Keys.encode(map) + "&");
    }

    @Override
    public String toString() {
        return map == null ? record : record + "." + map;
    }
}
