package io.zab.benchmarks.volume;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/** A JVM on a modelled machine. It performs each requested action on a file, and replies with the milliseconds that it took. */
public final class VolumeProbe {
    static final int PAGE = 4096;
    static final int MIB = 1 << 20;

    enum Action {
        STREAM,
        POSITIONAL,
        GATHERED,
        COPIED,
        MAPPED,
        REWRITTEN,
        TRUNCATED,
        SQLITE,
        PAGE,
        SCATTERED,
        DIRECTORY,
        LARGE_IN_BACKGROUND,
        ECHO
    }

    private VolumeProbe() {}

    /** Takes the relayed port. */
    public static void main(String[] arguments) throws Exception {
        BlockingQueue<String> requests = new ArrayBlockingQueue<>(1);
        ChildJvm.listenToParent(requests::add);
        while (true) {
            String[] request = requests.take().split(" ", 2);
            long began = System.nanoTime();
            perform(Action.valueOf(request[0]), Path.of(request[1]), Integer.parseInt(arguments[0]));
            ChildJvm.reply(String.valueOf((System.nanoTime() - began) / 1_000_000));
        }
    }

    private static void perform(Action action, Path path, int port) throws Exception {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            FileChannel channel = file.getChannel();
            switch (action) {
                case STREAM -> {
                    file.write(new byte[MIB]);
                    file.getFD().sync();
                }
                case POSITIONAL -> channel.write(ByteBuffer.allocate(MIB), 7 * PAGE);
                case GATHERED -> channel.write(new ByteBuffer[] {ByteBuffer.allocate(1), ByteBuffer.allocate(MIB - 1)});
                case COPIED ->
                    sync(Files.copy(Files.write(Path.of(path + ".source"), new byte[MIB]), Path.of(path + ".copy")));
                case MAPPED ->
                    channel.map(FileChannel.MapMode.READ_WRITE, 0, MIB).force();
                case REWRITTEN -> {
                    for (int offset = MIB - 1; offset >= 0; offset -= 1_000) {
                        channel.write(ByteBuffer.allocate(1), offset);
                    }
                }
                case TRUNCATED -> {
                    file.write(new byte[2 * MIB]);
                    file.setLength(MIB);
                }
                case SQLITE -> {
                    try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + path + ".db")) {
                        db.createStatement().execute("CREATE TABLE t AS SELECT zeroblob(" + MIB + ")");
                    }
                }
                case PAGE -> file.write(1);
                case SCATTERED -> {
                    for (long page = 0; page < 200; page += 2) {
                        channel.write(ByteBuffer.allocate(1), page * PAGE);
                    }
                }
                case DIRECTORY -> sync(path.getParent());
                case LARGE_IN_BACKGROUND -> {
                    Path large = Path.of(path + ".large");
                    var _ = Waits.inThread("large", () -> sync(Files.write(large, new byte[96 * MIB])));
                }
                case ECHO -> echo(port);
            }
            channel.force(false);
        }
    }

    private static boolean sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
            return true;
        }
    }

    private static void echo(int port) throws IOException {
        byte[] sent = new byte[MIB];
        new Random(1).nextBytes(sent);
        try (ServerSocket listener = new ServerSocket(port, 1, InetAddress.getByName(Loopback.HOST));
                Socket caller = new Socket(Loopback.HOST, port)) {
            try (Socket server = listener.accept()) {
                caller.getOutputStream().write(sent);
                server.getOutputStream().write(server.getInputStream().readNBytes(MIB));
            }
            if (!Arrays.equals(sent, caller.getInputStream().readAllBytes())) {
                throw new IOException("The relay changed the bytes");
            }
        }
    }
}
