package io.zab.codec;

import static java.lang.invoke.MethodType.methodType;

import io.zab.Since;
import io.zab.Tag;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One line of a {@link CodecLayout}, with the lines that are indented below it.
 *
 * @param label a component's or constant's name, a record's tag, or the role of a collection's content
 * @param added the version in a component's {@link Since}, or 0
 * @param kind one of the constants, or the simple name of a collection or value type
 * @param name the simple name of a record, sealed interface or enum; otherwise empty
 * @param since the version in a record's {@link Tag}, or 1
 */
public record LayoutNode(String label, int added, String kind, String name, int since, List<LayoutNode> children) {
    public static final String RECORD = "record";
    public static final String SEALED = "sealed";
    public static final String ENUM = "enum";
    static final String CONSTANT = "constant";
    static final String TAG = "tag ";

    /** The label of a replicated record. Any other root has the label {@code value}. */
    static final String MAPS = "maps";

    private static final String INDENT = "  ";
    private static final String VERSION = "(?: since ([0-9]{1,10}))?";
    private static final Pattern LINE =
            Pattern.compile("(?! )(.*?)" + VERSION + ": ([^ :]+)(?: (.+?))??" + VERSION, Pattern.DOTALL);

    /** The characters of a name that would end its line, shift it, or be taken for another part of it. */
    private static final Pattern AMBIGUOUS =
            Pattern.compile("[:\\n\\r\\p{Cs}]|/(?=[0-9a-f]{4})|^ |\\p{javaWhitespace}\\z|(?<=since) (?=[0-9]+\\z)");

    /** The JVM allows no slash in a name, so a text from before these escapes has none. */
    private static final Pattern ESCAPE = Pattern.compile("/([0-9a-f]{4})");

    /** Describes a type that {@link RecordCodec} has accepted. */
    static LayoutNode describe(Type type) {
        return describe("value", 0, type);
    }

    /** Describes a type that {@link RecordSchema} has accepted. */
    static LayoutNode describeMaps(Class<?> type) {
        return describe(MAPS, 0, type);
    }

    private static LayoutNode describe(String label, int added, Type type) {
        List<LayoutNode> children = new ArrayList<>();
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            children.add(describe(arguments.length == 1 ? "element" : "key", 0, arguments[0]));
            if (arguments.length == 2) {
                children.add(describe("value", 0, arguments[1]));
            }
            // A sorted map or set has the bytes of a plain one.
            String kind = ((Class<?>) generic.getRawType()).getSimpleName().replaceFirst("^(Sorted|Navigable)", "");
            return new LayoutNode(label, added, kind, "", 1, children);
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord()) {
            for (RecordComponent component : plain.getRecordComponents()) {
                Since mark = RecordCodec.sinceOf(component);
                children.add(
                        describe(component.getName(), mark == null ? 0 : mark.value(), component.getGenericType()));
            }
            Tag tag = plain.getAnnotation(Tag.class);
            int since = tag == null ? 1 : Math.max(1, tag.since());
            return new LayoutNode(label, added, RECORD, plain.getSimpleName(), since, children);
        }
        if (plain.isEnum()) {
            Arrays.stream(plain.getEnumConstants())
                    .map(constant -> ((Enum<?>) constant).name())
                    .sorted()
                    .forEach(constant -> children.add(new LayoutNode(constant, 0, CONSTANT, "", 1, List.of())));
            return new LayoutNode(label, added, ENUM, plain.getSimpleName(), 1, children);
        }
        if (plain.isInterface()) {
            Map<Integer, Class<?>> records = new TreeMap<>();
            collectRecords(plain, records);
            records.forEach((tag, permitted) -> children.add(describe(TAG + tag, 0, permitted)));
            return new LayoutNode(label, added, SEALED, plain.getSimpleName(), 1, children);
        }
        // A box has the bytes of its primitive.
        return new LayoutNode(
                label, added, methodType(plain).unwrap().returnType().getSimpleName(), "", 1, children);
    }

    private static void collectRecords(Class<?> sealed, Map<Integer, Class<?>> records) {
        for (Class<?> permitted : sealed.getPermittedSubclasses()) {
            if (permitted.isInterface()) {
                collectRecords(permitted, records);
            } else {
                records.put(
                        Objects.requireNonNull(permitted.getAnnotation(Tag.class))
                                .value(),
                        permitted);
            }
        }
    }

    static LayoutNode parse(String text) {
        Deque<String> lines = new ArrayDeque<>();
        text.replaceFirst("^\uFEFF", "")
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .forEach(lines::add);
        if (lines.isEmpty()) {
            throw new IllegalArgumentException("the layout is empty");
        }
        LayoutNode root = parse(lines, "");
        if (!lines.isEmpty()) {
            throw malformed(lines.getFirst());
        }
        return root;
    }

    private static LayoutNode parse(Deque<String> lines, String indent) {
        String line = lines.removeFirst();
        Matcher found = LINE.matcher(line.substring(indent.length()).stripTrailing());
        if (!found.matches() || indent.length() > 1000) {
            throw malformed(line);
        }
        List<LayoutNode> children = new ArrayList<>();
        while (!lines.isEmpty() && lines.getFirst().startsWith(indent + INDENT)) {
            children.add(parse(lines, indent + INDENT));
        }
        return new LayoutNode(
                unescape(found.group(1)),
                found.group(2) == null ? 0 : Integer.parseInt(found.group(2)),
                found.group(3),
                found.group(4) == null ? "" : unescape(found.group(4)),
                found.group(5) == null ? 1 : Integer.parseInt(found.group(5)),
                children);
    }

    private static IllegalArgumentException malformed(String line) {
        return new IllegalArgumentException("the layout has the malformed line \"" + line + "\"");
    }

    private static String escape(String name) {
        return AMBIGUOUS
                .matcher(name)
                .replaceAll(
                        found -> "/" + HexFormat.of().toHexDigits(found.group().charAt(0)));
    }

    private static String unescape(String text) {
        return ESCAPE.matcher(text)
                .replaceAll(
                        found -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(found.group(1), 16))));
    }

    String toText() {
        return toText(LayoutNode::escape);
    }

    /** Returns whether this is what a parser makes of the other's text from zab 0.18.0 or earlier, which escaped nothing. */
    boolean isUnescapedFormOf(LayoutNode other) {
        try {
            return equals(parse(other.toText(UnaryOperator.identity())));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private String toText(UnaryOperator<String> names) {
        StringBuilder text = new StringBuilder();
        appendTo(text, "", names);
        return text.toString();
    }

    private void appendTo(StringBuilder text, String indent, UnaryOperator<String> names) {
        text.append(indent)
                .append(names.apply(label))
                .append(added == 0 ? "" : " since " + added)
                .append(": ")
                .append(kind)
                .append(name.isEmpty() ? "" : " " + names.apply(name))
                .append(since == 1 ? "" : " since " + since)
                .append('\n');
        children.forEach(child -> child.appendTo(text, indent + INDENT, names));
    }

    /** Returns this type without the components and tagged records of higher versions. */
    LayoutNode upTo(int version) {
        List<LayoutNode> kept = children.stream()
                .filter(child -> (kind.equals(SEALED) ? child.since : child.added) <= version)
                .map(child -> child.upTo(version))
                .toList();
        return new LayoutNode(label, added, kind, name, since, kept);
    }

    /** Returns this record with only its first components. */
    LayoutNode withFirst(int components) {
        return new LayoutNode(label, added, kind, name, since, children.subList(0, components));
    }

    /** Returns the tag of a sealed interface's record. */
    public int tag() {
        return Integer.parseInt(label.substring(TAG.length()));
    }

    /** Returns the type as source code names it. */
    public String typeName() {
        if (!name.isEmpty() || children.isEmpty()) {
            return name.isEmpty() ? kind : name;
        }
        return kind + "<"
                + String.join(", ", children.stream().map(LayoutNode::typeName).toList()) + ">";
    }

    @Nullable
    LayoutNode child(String wanted) {
        int position = positionOf(wanted);
        return position < 0 ? null : children.get(position);
    }

    /** Returns -1 if no child has this label. */
    int positionOf(String wanted) {
        return children.stream().map(LayoutNode::label).toList().indexOf(wanted);
    }

    int highestVersion() {
        return children.stream().mapToInt(LayoutNode::highestVersion).reduce(Math.max(added, since), Math::max);
    }

    boolean hasAdditions() {
        return added > 0 || children.stream().anyMatch(LayoutNode::hasAdditions);
    }
}
