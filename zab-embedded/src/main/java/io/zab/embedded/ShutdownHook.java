package io.zab.embedded;

/**
 * A shutdown hook that does not run for {@link System#exit}. That call never returns, and its caller may be a task or a
 * handler, or hold a lock that one needs. Waiting for those would hold the exit up for their whole stop timeout.
 */
final class ShutdownHook extends Thread {
    ShutdownHook(Runnable action) {
        super(action, "zab-shutdown");
    }

    /** The JVM starts its hooks on the thread that began the shutdown. */
    @Override
    public synchronized void start() {
        if (StackWalker.getInstance().walk(frames -> frames.noneMatch(ShutdownHook::isExit))) {
            super.start();
        }
    }

    private static boolean isExit(StackWalker.StackFrame frame) {
        return frame.getClassName().equals(Runtime.class.getName())
                && frame.getMethodName().equals("exit");
    }
}
