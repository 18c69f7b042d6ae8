package io.zab.codec;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the differences between two layouts that are neither renames nor correctly marked additions. The first sentence of
 * each states the difference, and the rest is its fix.
 */
final class LayoutChanges {
    private static final Set<String> WITH_EMPTY_VALUE = Set.of(
            "String",
            "Optional",
            "List",
            "Set",
            "Map",
            "long",
            "int",
            "short",
            "byte",
            "char",
            "float",
            "double",
            "boolean");

    // Sets, because a type may occur in several places.
    private final Set<String> all = new LinkedHashSet<>();
    private final Set<String> misreadings = new LinkedHashSet<>();

    /** The added or deleted constants, and the deleted records. They are safe as long as no node reads a value that it lacks. */
    private final Set<String> conditional = new LinkedHashSet<>();

    /** The removed components that a replicated record had gained. Their data stays, and a later addition would get it. */
    private final Set<String> abandoned = new LinkedHashSet<>();

    /** The lowest version that the earlier release cannot have. */
    private final long next;

    /** Whether the layouts are those of a replicated record, which applies its keys and values without decoding them. */
    private final boolean ofMaps;

    LayoutChanges(LayoutNode before, LayoutNode now) {
        next = before.highestVersion() + 1L;
        ofMaps = now.label().equals(LayoutNode.MAPS);
        compare(now.typeName(), before, now);
    }

    /** Compares only one record of two sealed interfaces. */
    LayoutChanges(LayoutNode before, LayoutNode now, String tag) {
        next = before.highestVersion() + 1L;
        ofMaps = false;
        LayoutNode record = before.child(tag);
        if (record != null) {
            compareVariant(record, before, now);
        }
    }

    List<String> all() {
        return List.copyOf(all);
    }

    List<String> misreadings() {
        return List.copyOf(misreadings);
    }

    /** Returns the changes that misread or abandon data, if each version of the earlier layout may have stored some. */
    List<String> ofStoredData() {
        return all.stream()
                .filter(change -> misreadings.contains(change) || abandoned.contains(change))
                .toList();
    }

    boolean canBeCorrect() {
        return conditional.containsAll(all);
    }

    private void safeIfUnused(String change) {
        all.add(change);
        conditional.add(change);
    }

    private void misread(String change) {
        all.add(change);
        misreadings.add(change);
    }

    private void compare(String where, LayoutNode before, LayoutNode now) {
        if (!before.kind().equals(now.kind())) {
            boolean sameName = before.typeName().equals(now.typeName());
            misread(where + " changed from " + (sameName ? before.kind() + " " : "") + before.typeName() + " to "
                    + (sameName ? now.kind() + " " : "") + now.typeName() + ". " + adviseOnType(before, now));
            return;
        }
        switch (now.kind()) {
            case LayoutNode.RECORD -> compareRecords(before, now);
            case LayoutNode.SEALED -> compareVariants(before, now);
            case LayoutNode.ENUM -> compareConstants(before, now);
            default -> {
                for (int i = 0;
                        i < Math.min(before.children().size(), now.children().size());
                        i++) {
                    LayoutNode content = now.children().get(i);
                    compare(
                            "The " + content.label() + " of " + where,
                            before.children().get(i),
                            content);
                }
            }
        }
    }

    private String adviseOnType(LayoutNode before, LayoutNode now) {
        if (!before.kind().equals(LayoutNode.RECORD) || !now.kind().equals(LayoutNode.SEALED)) {
            return "Restore the type, and add a new component or record instead";
        }
        String sealed = now.name().equals(before.name()) ? "Other" + now.name() : now.name();
        return "The stored values have no tag, which a sealed interface needs. Restore the record " + before.name()
                + " in this place, and append the component @Since(" + next + ") Optional<" + sealed
                + "> other to it. Let only the new records implement the sealed interface " + sealed
                + ", and pass them in that component";
    }

    private void compareRecords(LayoutNode before, LayoutNode now) {
        if (before.since() != now.since()) {
            all.add("The @Tag of " + now.name() + " changed from since = " + before.since() + " to " + now.since()
                    + ". Restore since = " + before.since());
        }
        if (reportMove(before, now)) {
            return; // The positions no longer correspond.
        }
        for (int i = 0; i < Math.max(before.children().size(), now.children().size()); i++) {
            if (i >= now.children().size()) {
                reportRemoval(now, before.children().get(i));
            } else if (i >= before.children().size()) {
                checkAddition(now, now.children().get(i));
            } else {
                compareComponents(now, before.children().get(i), now.children().get(i));
            }
        }
    }

    /** A name that appears at another position has moved, unless a marked addition reuses the name of a renamed component. */
    private boolean reportMove(LayoutNode before, LayoutNode now) {
        List<LayoutNode> earlier = before.children();
        for (int from = 0; from < earlier.size(); from++) {
            int to = now.positionOf(earlier.get(from).label());
            if (to < 0 || to == from) {
                continue;
            }
            boolean reused = to >= earlier.size() && now.children().get(to).added() >= next;
            if (!reused) {
                misread(now.name() + "." + earlier.get(from).label() + " moved from position " + (from + 1) + " to "
                        + (to + 1) + ", but components are stored by position. Restore the order ("
                        + String.join(
                                ", ", earlier.stream().map(LayoutNode::label).toList())
                        + "), and append new components with @Since(" + next + ")");
                return true;
            }
        }
        return false;
    }

    private void reportRemoval(LayoutNode record, LayoutNode component) {
        String change = record.name() + "." + component.label() + " was removed. Restore it, and leave it unused";
        if (component.added() == 0) {
            misread(change);
            return;
        }
        all.add(change); // The replay of a command detects an addition that it lacks, and a rollback removes one
        // legally.
        if (ofMaps) {
            abandoned.add(change);
        }
    }

    private void checkAddition(LayoutNode record, LayoutNode component) {
        String where = record.name() + "." + component.label();
        String type = WITH_EMPTY_VALUE.contains(component.kind())
                ? component.typeName()
                : "Optional<" + component.typeName() + ">";
        String fix = ". Declare it as @Since(" + next + ") " + type + " " + component.label();
        if (component.added() == 0) {
            misread(where + " was added without @Since" + fix);
        } else if (component.added() < next) {
            all.add(where + " was added with @Since(" + component.added()
                    + "), but the earlier layout already has version " + (next - 1) + fix);
        }
    }

    private void compareComponents(LayoutNode record, LayoutNode before, LayoutNode now) {
        String where = record.name() + "." + now.label();
        if (before.added() == 0 && now.added() > 0) {
            misread(where + " gained @Since, but was stored without it. Remove the annotation");
        } else if (before.added() > 0 && now.added() == 0) {
            misread(where + " lost its annotation. Restore @Since(" + before.added() + ")");
        } else if (before.added() != now.added() && !before.label().equals(now.label())) {
            misread(where + " took the place of " + before.label() + ", and would get its data. Restore "
                    + before.label() + " with @Since(" + before.added() + "), and append new components after it");
            return;
        } else if (before.added() != now.added()) {
            all.add(where + " changed its version to " + now.added() + ". Restore @Since(" + before.added() + ")");
        }
        compare(where, before, now);
    }

    private void compareVariants(LayoutNode before, LayoutNode now) {
        for (LayoutNode record : before.children()) {
            compareVariant(record, before, now);
        }
        for (LayoutNode record : now.children()) {
            if (before.child(record.label()) == null && record.since() < next) {
                all.add(record.name() + " was added to " + now.name()
                        + (record.since() == 1
                                ? " without a version"
                                : ", but the earlier layout already has version " + (next - 1))
                        + ". Mark it with @Tag(value = " + record.label().replace(LayoutNode.TAG, "") + ", since = "
                        + next + ")");
            }
        }
    }

    private void compareVariant(LayoutNode record, LayoutNode before, LayoutNode now) {
        LayoutNode successor = now.child(record.label());
        if (successor == null) {
            safeIfUnused(record.name() + " with " + record.label() + " was removed from " + now.name()
                    + ". Restore it with that tag, because stored values may contain it");
        } else if (!successor.name().equals(record.name())
                && (successor.since() != record.since() || hasLeftATag(successor.name(), before, now))) {
            misread(successor.name() + " took " + record.label() + ", which belonged to " + record.name()
                    + ". Restore the tags");
        } else {
            compare(successor.name(), record, successor);
        }
    }

    /** Names are simple, so records in different interfaces may share one while each keeps its tag. */
    private static boolean hasLeftATag(String name, LayoutNode before, LayoutNode now) {
        return before.children().stream()
                .filter(record -> record.name().equals(name))
                .anyMatch(record -> {
                    LayoutNode successor = now.child(record.label());
                    return successor == null || !successor.name().equals(name);
                });
    }

    private void compareConstants(LayoutNode before, LayoutNode now) {
        for (LayoutNode constant : before.children()) {
            if (now.child(constant.label()) == null) {
                safeIfUnused(now.name() + "." + constant.label()
                        + " was removed or renamed, but constants are stored by name. Restore it");
            }
        }
        for (LayoutNode constant : now.children()) {
            // No node of a replicated record stops at a constant that it lacks, and none can be marked with a version.
            if (before.child(constant.label()) == null && !ofMaps) {
                safeIfUnused(now.name() + "." + constant.label() + " was added, and the earlier release cannot read it."
                        + " Use it only in a record or component of a new version, or once that version is active");
            }
        }
    }
}
