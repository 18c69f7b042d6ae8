package io.zab.server;

import io.zab.server.program.Terminal;
import java.io.Closeable;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;

/** Loads the classes for the launcher's class-data archive. It runs a lone voter on loopback, and one read. Not part of the API. */
public final class TrainingRun {
    private static final String HOST = "127.0.0.1";

    private TrainingRun() {}

    /** Takes an empty folder. */
    public static void main(String[] args) throws IOException {
        String peer;
        String http;
        try (ServerSocket first = new ServerSocket(0, 1, InetAddress.getByName(HOST));
                ServerSocket second = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
            peer = HOST + ":" + first.getLocalPort();
            http = HOST + ":" + second.getLocalPort();
        }
        PipedOutputStream input = new PipedOutputStream();
        System.setIn(new PipedInputStream(input));
        Main.runAndExit(terminal -> {
            Path key = Path.of(args[0], "zab.key");
            Main.run(terminal, "keygen", "--out=" + key);
            new Thread(() -> readAndClose(terminal, http, input), "training-client").start();
            return Main.run(
                    terminal,
                    "node",
                    "--id=1",
                    "--peers=1=" + peer,
                    "--http=" + http,
                    "--data=" + Path.of(args[0], "data"),
                    "--shared-key=" + key,
                    "--log=info",
                    "--until-stdin-closes");
        });
    }

    private static void readAndClose(Terminal terminal, String http, Closeable input) {
        try (input) {
            Main.run(terminal, "config", "list", "--server=http://" + http, "--timeout=60000");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
