package io.zab.examples.tools.demo;

/** Thrown when the demo cannot continue. The message is shown to the user. */
public final class DemoFailed extends RuntimeException {
    private static final long serialVersionUID = 1;

    DemoFailed(String message) {
        super(message);
    }
}
