package io.zab.testkit.threads;

import io.zab.storage.Disk;
import io.zab.storage.DiskFile;
import io.zab.testkit.disk.SimDisk;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** A {@link SimDisk} as the threads of one process see it: one at a time, and not at all once the power has gone. */
final class SharedDisk {
    private final SimDisk disk;
    private volatile boolean gone;
    private volatile boolean hurt;

    SharedDisk(SimDisk disk) {
        this.disk = disk;
    }

    Disk forNode() {
        return guarded(Disk.class, disk);
    }

    /** Between two operations, of whichever threads. */
    void change(Consumer<SimDisk> how) {
        synchronized (disk) {
            if (!gone) {
                how.accept(disk);
            }
        }
    }

    void hurt(Consumer<SimDisk> fault) {
        hurt = true;
        change(fault);
    }

    /** Whether a node has an excuse to stop for its storage. */
    boolean isHurt() {
        return hurt;
    }

    boolean isGone() {
        return gone;
    }

    /** The threads of the process may run on: all that they ask of the disk fails. */
    void end(Consumer<SimDisk> how) {
        synchronized (disk) {
            hurt(how.andThen(SimDisk::makeRoom).andThen(each -> each.mayOpen(true)));
            gone = true;
        }
    }

    private <T> T guarded(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, values) -> {
                    if (method.getName().equals("sync")) {
                        LockSupport.parkNanos(300_000); // As a disk does: meanwhile the other threads get ahead.
                    }
                    synchronized (disk) {
                        if (gone && method.getExceptionTypes().length > 0) {
                            throw new IOException(SimDisk.FAILURE + ": the power is gone");
                        }
                        try {
                            Object result = method.invoke(target, values);
                            return result instanceof DiskFile file ? guarded(DiskFile.class, file) : result;
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    }
                }));
    }
}
