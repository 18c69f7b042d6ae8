package io.zab.server.cli;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares output with the manual's, except for omissions, the width of columns and values that differ between runs. */
final class DocumentedOutput {
    /** An omission, a time, a cluster id or receipt, a zxid, a size, the leader, and a token or an observer's id. */
    private static final List<String> VARYING = List.of(
            "\\n?\\.\\.\\.\\n?",
            "\\d{4}-[\\d-]+T[\\d:.]+Z",
            "[0-9a-f-]{12,}",
            "(?<![-\\d])\\d+:\\d+",
            "\\d+(?= bytes)",
            "(?<=leader |\"leader\":)\\d",
            "\\d{5,}");

    private static final Pattern VALUE = Pattern.compile(VARYING.stream().collect(Collectors.joining(")|(", "(", ")")));

    private final Map<String, String> actualValues = new HashMap<>();

    boolean matches(String documented, String actual) {
        String expected = normalize(documented);
        StringBuilder pattern = new StringBuilder("(?s)");
        List<String> values = new ArrayList<>();
        int end = 0;
        for (Matcher value = VALUE.matcher(expected); value.find(); end = value.end()) {
            int kind = 0;
            while (value.group(kind + 1) == null) {
                kind++;
            }
            pattern.append(Pattern.quote(expected.substring(end, value.start())));
            pattern.append(kind == 0 ? "((?!,\\d).*)" : "(" + VARYING.get(kind) + ")");
            values.add(value.group());
        }
        Matcher output = Pattern.compile(pattern + Pattern.quote(expected.substring(end)))
                .matcher(normalize(actual));
        if (!output.matches()) {
            return false;
        }
        for (int i = 0; i < values.size(); i++) {
            actualValues.put(values.get(i), output.group(i + 1));
        }
        return true;
    }

    /** Replaces the values that a reader would copy from earlier output. */
    String withActualValues(String command) {
        return VALUE.matcher(command).replaceAll(value -> actualValues.getOrDefault(value.group(), value.group()));
    }

    private static String normalize(String output) {
        return output.strip().replaceAll("[ \t]+", " ");
    }
}
