package io.zab.server.threads;

import io.zab.storage.Disk;
import io.zab.storage.DiskFile;
import io.zab.testkit.internal.disk.SimDisk;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** A thread-safe view of a {@link SimDisk} for one process. All I/O fails after a power loss. */
final class SharedDisk {
    private final SimDisk disk;
    private volatile boolean gone;
    private volatile boolean failed;

    SharedDisk(SimDisk disk) {
        this.disk = disk;
    }

    Disk forNode() {
        return guarded(Disk.class, disk);
    }

    /** Changes the disk between two operations. */
    void change(Consumer<SimDisk> how) {
        synchronized (disk) {
            if (!gone) {
                how.accept(disk);
            }
        }
    }

    interface Work {
        void run() throws IOException;
    }

    /** Does I/O on other files of the same machine, atomically with respect to the end of the process. */
    void whilePowered(Work work) throws IOException {
        synchronized (disk) {
            if (gone) {
                throw new IOException(SimDisk.FAILURE + ": the power is gone");
            }
            work.run();
        }
    }

    void injectFailure(Consumer<SimDisk> fault) {
        failed = true;
        change(fault);
    }

    /** Whether a fault was injected, so that the node may stop with a storage failure. */
    boolean hasFailed() {
        return failed;
    }

    boolean isGone() {
        return gone;
    }

    /** Ends the process's access. Its threads may keep running, but all their I/O fails. */
    void end(Consumer<SimDisk> how) {
        synchronized (disk) {
            injectFailure(how.andThen(SimDisk::makeRoom).andThen(each -> each.mayOpen(true)));
            gone = true;
        }
    }

    private <T> T guarded(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, values) -> {
            if (method.getName().equals("sync")) {
                LockSupport.parkNanos(300_000); // Like a real fsync, this lets other threads run ahead.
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
