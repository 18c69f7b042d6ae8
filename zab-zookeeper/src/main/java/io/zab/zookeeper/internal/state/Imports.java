package io.zab.zookeeper.internal.state;

import io.zab.zookeeper.internal.tree.Tree;
import io.zab.zookeeper.internal.tree.TreeFormat;
import io.zab.zookeeper.internal.tree.ZPaths;
import io.zab.zookeeper.internal.wire.Blocks;
import io.zab.zookeeper.internal.wire.JuteReader;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.MalformedException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The state of imports. The blocks of a file fill a separate tree, so a failed import changes nothing that clients see.
 *
 * @param zxidBase what is added to the log's zxids, so that they are above those of the imported nodes
 * @param finished the file that was imported last, or 0
 * @param running the import that has begun; no session opens meanwhile
 */
public record Imports(
        long zxidBase, long finished, @Nullable Running running) {
    /** Leaves room above the source's last zxid for those of the log. */
    public static final long SOURCE_ZXID_MAX = 1L << 61;

    static final Imports NONE = new Imports(0, 0, null);

    /** An import with the nodes of its first {@code blocks} blocks. */
    public record Running(long file, int blocks, Tree tree) {}

    /** Returns the state after a block, given the state before it with the block's zxid. */
    static State apply(State state, Command.Import command) {
        Imports imports = state.imports();
        Running running = imports.running;
        if (running == null
                && imports.finished != command.file()
                && state.tree().isEmpty()) {
            running = new Running(command.file(), 0, Tree.INITIAL);
        }
        if (running == null
                || running.file != command.file()
                || running.blocks != command.block()
                || command.sourceZxid() < 0
                || command.sourceZxid() > SOURCE_ZXID_MAX) {
            return state;
        }
        if (command.nodes().length == 0) {
            long shift = Math.max(0, command.sourceZxid() + 1 - state.zxid());
            return new State(
                    state.zxid() + shift,
                    running.tree.withVersion(state.version()),
                    Sessions.NONE,
                    new Imports(imports.zxidBase + shift, running.file, null));
        }
        Tree tree = add(running.tree, command);
        Running next = tree == null ? null : new Running(running.file, running.blocks + 1, tree);
        // The sessions end because their clients have seen the empty tree. They own no node.
        return new State(
                state.zxid(), state.tree(), Sessions.NONE, new Imports(imports.zxidBase, imports.finished, next));
    }

    /** Returns null if the block is invalid, which abandons the import. */
    private static @Nullable Tree add(Tree before, Command.Import command) {
        Tree tree = before;
        try {
            for (JuteReader in = new JuteReader(command.nodes()); in.remaining() > 0; ) {
                ImportedNode next = ImportedNode.read(in, tree.index().acls());
                if (next.problem(command.sourceZxid()) != null || tree.find(ZPaths.parentOf(next.path())) == null) {
                    return null;
                }
                tree = tree.put(next.path(), next.node());
            }
        } catch (MalformedException _) {
            return null;
        }
        return tree;
    }

    Imports withoutNodes() {
        return running == null
                ? this
                : new Imports(zxidBase, finished, new Running(running.file, running.blocks, Tree.INITIAL));
    }

    void writeTo(Blocks.Writer blocks) throws IOException {
        JuteWriter out = blocks.next().writeLong(zxidBase).writeLong(finished).writeBoolean(running != null);
        if (running != null) {
            out.writeLong(running.file).writeInt(running.blocks);
            TreeFormat.write(running.tree, blocks);
        }
    }

    static Imports read(Blocks.Reader blocks) throws IOException {
        JuteReader in = blocks.next();
        return new Imports(
                in.readLong(),
                in.readLong(),
                in.readBoolean() ? new Running(in.readLong(), in.readInt(), TreeFormat.read(blocks)) : null);
    }
}
