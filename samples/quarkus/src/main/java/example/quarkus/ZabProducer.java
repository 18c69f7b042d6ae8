package example.quarkus;

import io.zab.embedded.ShutdownAction;
import io.zab.embedded.Zab;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

class ZabProducer {
    /** A singleton needs no proxy, which Quarkus cannot create for a final class. */
    @Produces
    @Singleton
    Zab start() {
        return Zab.fromEnvironment().onShutdown(ShutdownAction.OFF);
    }

    void close(@Disposes Zab zab) {
        zab.close();
    }
}
