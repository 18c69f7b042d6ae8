package io.zab.codec;

import io.zab.Codec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The tags, components and types that a {@linkplain Codec#records record codec} stores. Nodes exchange layouts, and the
 * testkit's {@code Layouts} compares them between releases. A layout is immutable, and needs none of the classes that
 * it describes.
 */
public final class CodecLayout {
    private final LayoutNode root;
    private final Codec<Object> reader;

    /** A codec of commands whose meaning depends on a layout, although they do not follow it. */
    public interface Carrier {
        CodecLayout layout();
    }

    CodecLayout(LayoutNode root) {
        this.root = root;
        this.reader = LayoutReader.of(root);
    }

    LayoutNode root() {
        return root;
    }

    /** Returns the layout of a codec from {@link Codec#records}, also if it is {@linkplain Codec#checked checked}. */
    public static Optional<CodecLayout> of(Codec<?> codec) {
        if (codec instanceof CheckedCodec<?> checked) {
            return of(checked.inner());
        } else if (codec instanceof Carrier carrier) {
            return Optional.of(carrier.layout());
        }
        return codec instanceof EvolvingCodec<?> derived
                ? Optional.of(new CodecLayout(LayoutNode.describe(derived.type())))
                : Optional.empty();
    }

    /**
     * Reads the text of {@link #toString}. It skips a byte order mark, blank lines, and those that start with {@code #}.
     *
     * @throws IllegalArgumentException if the text is not a layout, or has a type that this version does not know
     */
    public static CodecLayout parse(String text) {
        return new CodecLayout(LayoutNode.parse(text));
    }

    /** Describes each change since an earlier release, with its fix. Renames and correctly marked additions are omitted. */
    public List<String> unsafeChangesSince(CodecLayout earlier) {
        return new LayoutChanges(earlier.root, root).all();
    }

    /** Returns those of the {@linkplain #unsafeChangesSince unsafe changes} that give stored bytes another meaning. */
    public List<String> misreadingsOf(CodecLayout earlier) {
        return new LayoutChanges(earlier.root, root).misreadings();
    }

    /**
     * Returns the changes for which this release must not read the data of another. A correct upgrade has none, and neither has
     * its rollback. Nothing is stored for a version before it is active, so the writer's higher versions are ignored.
     */
    public List<String> misreadingsOfData(CodecLayout writer, int activeVersion) {
        LayoutNode stored = writer.root.upTo(activeVersion);
        return writer.root.isUnescapedFormOf(root) || canFollow(stored, root)
                ? List.of()
                : new LayoutChanges(stored, root).ofStoredData();
    }

    /**
     * Returns the changes since another release if a value of at most this version has another meaning in it, or else none.
     * Either release may be the newer one.
     */
    public List<String> conflictsWith(CodecLayout other, int version) {
        boolean agree = other.root.isUnescapedFormOf(root)
                || (conflicts(other.root.upTo(version), root).isEmpty()
                        && conflicts(root.upTo(version), other.root).isEmpty());
        return agree ? List.of() : conflicts(other.root, root);
    }

    private static List<String> conflicts(LayoutNode from, LayoutNode to) {
        return canFollow(from, to) ? List.of() : new LayoutChanges(from, to).misreadings();
    }

    /** Returns whether a correct release can have one layout after the other. It may add constants, or delete unused constants and records. */
    private static boolean canFollow(LayoutNode later, LayoutNode earlier) {
        return new LayoutChanges(earlier, later).canBeCorrect();
    }

    /** Returns this layout without the components and tagged records of higher versions. */
    public CodecLayout upTo(int version) {
        return new CodecLayout(root.upTo(version));
    }

    public boolean isOfReplicatedRecord() {
        return root.label().equals(LayoutNode.MAPS);
    }

    public int highestVersion() {
        return root.highestVersion();
    }

    /** Like {@link #misreadingsOf(CodecLayout)}, but only for the record of a command that this layout has encoded. */
    public List<String> misreadingsOf(CodecLayout earlier, byte[] command) {
        if (!root.kind().equals(LayoutNode.SEALED) || !earlier.root.kind().equals(LayoutNode.SEALED)) {
            return misreadingsOf(earlier);
        }
        try {
            return new LayoutChanges(earlier.root, root, LayoutReader.tagOf(reader.decode(command))).misreadings();
        } catch (IOException _) {
            return misreadingsOf(earlier);
        }
    }

    /**
     * Returns why a mount with this layout could not decode a command. It is empty if the bytes fit the layout, although a
     * record's constructor may still reject them.
     */
    public Optional<String> whyUnreadable(byte[] command) {
        if (isOfReplicatedRecord()) {
            return Optional.empty(); // A replicated record applies keys and values without decoding them.
        }
        try {
            reader.decode(command);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.getMessage() == null ? "the value ends early" : e.getMessage());
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CodecLayout layout && root.equals(layout.root);
    }

    @Override
    public int hashCode() {
        return root.hashCode();
    }

    /** Returns an indented line for each record, component, element type and enum constant. */
    @Override
    public String toString() {
        return root.toText();
    }
}
