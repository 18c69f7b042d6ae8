package example.port;

import io.zab.embedded.Zab;

/** Runs a node until the process is stopped. */
public final class Service {
    public static void main(String[] args) throws InterruptedException {
        try (Zab zab = Zab.fromEnvironment()) {
            Runtime.getRuntime().addShutdownHook(new Thread(zab::close));
            Thread.currentThread().join();
        }
    }
}
