package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.storage.Disk;
import io.zab.storage.disk.FileDisk;
import io.zab.transport.InMemoryNetwork;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoresTest {
    private static NodeConfig config(Disk disk) {
        return NodeConfigs.of(1, 1, new InMemoryNetwork(), disk, 1 << 20, 0);
    }

    /** The directory is locked before it is read. */
    @Test
    void outOfMemoryDuringOpenReleasesDirectoryLock(@TempDir Path directory) throws Exception {
        FileDisk real = new FileDisk(directory);
        AtomicBoolean noMemory = new AtomicBoolean(true);
        Disk disk = (Disk) Proxy.newProxyInstance(
                StoresTest.class.getClassLoader(), new Class<?>[] {Disk.class}, (_, method, args) -> {
                    if (noMemory.get() && method.getName().equals("list")) {
                        throw new OutOfMemoryError("thrown by a test");
                    }
                    try {
                        return method.invoke(real, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });

        assertThatThrownBy(() -> Stores.open(config(disk))).isInstanceOf(OutOfMemoryError.class);
        noMemory.set(false);

        Stores.open(config(disk)).close();
    }
}
