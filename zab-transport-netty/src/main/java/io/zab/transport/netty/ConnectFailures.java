package io.zab.transport.netty;

import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells a refused connection from other failures to connect.
 *
 * <p>Neither the exception's type nor its text is enough: a {@link ConnectException} may also be a timeout, and the
 * operating system translates its messages.
 */
final class ConnectFailures {
    /** The epoll transport throws a ConnectException for most errors, and puts the negated errno in the message. */
    private static final Pattern ERRNO = Pattern.compile("failed with error\\(-(\\d+)\\)");

    /** The value on every Linux architecture for which Netty has an epoll library. */
    private static final String ECONNREFUSED = "111";

    /** An operating system retransmits a SYN at least once, so it reports a timeout after 3 s at the earliest. */
    private static final long NO_TIMEOUT_BEFORE_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);

    private ConnectFailures() {}

    /**
     * Returns whether the peer's host refused the connection. If in doubt, returns false.
     *
     * @param elapsedNanos the time from before the attempt began until it failed
     */
    static boolean isRefusal(Throwable failure, long elapsedNanos) {
        if (!(failure instanceof ConnectException) || failure instanceof ConnectTimeoutException) {
            return false;
        }
        String message = String.valueOf(failure.getMessage());
        Matcher errno = ERRNO.matcher(message);
        if (errno.find()) {
            return errno.group(1).equals(ECONNREFUSED);
        }
        // NIO gives no errno, but uses this exception type only for a refusal or a timeout.
        return elapsedNanos < NO_TIMEOUT_BEFORE_NANOS || message.contains("Connection refused");
    }
}
