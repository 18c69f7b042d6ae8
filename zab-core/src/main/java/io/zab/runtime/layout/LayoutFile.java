package io.zab.runtime.layout;

import io.zab.codec.CodecLayout;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows of the layouts that a mount's commands in its log can have. Immutable.
 *
 * <p><b>Invariant:</b> a command of at most the version {@code active} has the meaning that {@code layout} gives it. A voter
 * announces a version before the cluster activates it, so a command of a higher version has the meaning in {@code announced}.
 *
 * @param layout that of the last release that has started
 * @param active the highest version whose activation this node has applied, or 0
 * @param announced the layout with which the cluster may have activated a higher version while this node was down
 */
record LayoutFile(CodecLayout layout, int active, @Nullable CodecLayout announced) {
    private static final Pattern ACTIVE = Pattern.compile("\n# active ([0-9]{1,9})\n");
    private static final String QUOTE = "#> ";

    LayoutFile {
        announced = announced == null || announced.highestVersion() <= active ? null : announced;
    }

    /** @throws IllegalArgumentException if the text is malformed */
    static LayoutFile parse(String text) {
        CodecLayout first = CodecLayout.parse(text);
        Matcher mark = ACTIVE.matcher(text);
        if (!mark.find()) {
            return new LayoutFile(first, 0, first); // Releases up to 0.18.0 do not record what was active.
        }
        int active = Integer.parseInt(mark.group(1));
        String quoted = text.lines()
                .filter(line -> line.startsWith(QUOTE))
                .map(line -> line.substring(QUOTE.length()))
                .collect(Collectors.joining("\n"));
        return quoted.isEmpty()
                ? new LayoutFile(first, active, null)
                : new LayoutFile(CodecLayout.parse(quoted), active, first);
    }

    /** The announced layout comes first, because 0.18.0 reads only that and must still start after a refused release. */
    String toText() {
        String mark = "# active " + active + "\n";
        return announced == null
                ? layout + mark
                : announced
                        + mark
                        + layout.toString()
                                .lines()
                                .map(line -> QUOTE + line + "\n")
                                .collect(Collectors.joining());
    }

    LayoutFile withLayout(CodecLayout started) {
        return new LayoutFile(started, active, announced);
    }

    LayoutFile withActive(int version) {
        return new LayoutFile(layout, Math.max(active, version), announced);
    }

    LayoutFile withAnnounced(CodecLayout next) {
        return new LayoutFile(layout, active, next);
    }
}
