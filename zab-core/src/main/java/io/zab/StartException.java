package io.zab;

/**
 * Thrown when a node cannot start. No part of the node is left running.
 *
 * <p>The configuration is validated before the disk or network is used. The message lists every error on its own line,
 * with the offending value and how to fix it. Settings that conflict with the cluster's stored history are detected
 * later, when the data directory is opened.
 */
public class StartException extends ZabException {
    private static final long serialVersionUID = 1;

    public StartException(String message) {
        super(message);
    }

    public StartException(String message, Throwable cause) {
        super(message, cause);
    }
}
