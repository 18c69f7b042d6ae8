package io.zab.recipes.internal.remote;

import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.node.gateway.Publisher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;

/** Compares what a client has been pushed with what a server would send it from scratch. */
public final class ClientViews {
    private ClientViews() {}

    /** Returns 0 before the first attach. */
    public static int idOf(RemoteHost client) {
        return client.id();
    }

    public static boolean hasServer(RemoteHost client) {
        return client.uplink.isAnswering();
    }

    public static List<View> installed(RemoteHost client) {
        return client.mirror.all();
    }

    public static List<View> expected(RecipeNode node, int client) {
        return new Publisher(node).fullView(client);
    }

    public static boolean areEqual(List<View> some, List<View> others) {
        return Arrays.equals(Frames.encode(new Frame.Part(some)), Frames.encode(new Frame.Part(others)));
    }

    static Frame decode(byte[] frame) {
        try {
            return Frames.decode(frame);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
