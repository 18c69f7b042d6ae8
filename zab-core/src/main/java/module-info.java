/**
 * An embeddable coordination library based on the ZAB protocol.
 *
 * <p>Applications use {@link io.zab}. Transport implementations also use {@link io.zab.transport} and
 * {@link io.zab.message}. The protocol and storage packages are internal, and are exported only to the testkit's
 * single-threaded simulator.
 */
@SuppressWarnings("module") // the testkit is a separate jar with an automatic module name
module io.zab {
    requires org.slf4j;
    requires static jdk.jfr;
    requires static org.jspecify;

    exports io.zab;
    exports io.zab.message;
    exports io.zab.transport;
    exports io.zab.protocol to
            io.zab.testkit;
    exports io.zab.storage to
            io.zab.testkit;
}
