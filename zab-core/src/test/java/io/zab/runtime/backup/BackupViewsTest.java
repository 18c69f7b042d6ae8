package io.zab.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Snapshot;
import io.zab.runtime.mount.OpenViews;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.OutputStream;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The data disk is low and its limit is used up, so any further wait that counts fails the database's view. */
@Timeout(60)
class BackupViewsTest {
    private final AtomicBoolean low = new AtomicBoolean();
    private final LowDiskLimit limit = new LowDiskLimit(low::get);

    /** More checks than it takes to fill a pipe. */
    private final CountDownLatch checks = new CountDownLatch(20);

    private final BackupViews views =
            new BackupViews(new OpenViews().newGroup(), checks::countDown, limit, name -> name);
    private final Snapshot database = views.pipeDatabase(out -> out.write(new byte[4 << 20]));

    @BeforeEach
    void useUpTheLimit() {
        low.set(true);
        limit.countWait(TimeUnit.MILLISECONDS.toNanos(LowDiskLimit.MILLIS));
    }

    @AfterEach
    void close() {
        views.close();
    }

    @Test
    void hungShareEndsTheViewOfTheDatabase() throws InterruptedException {
        Snapshot all = views.pipeToDisk(database);
        views.start();

        views.threads().get(0).join();

        assertThatThrownBy(() -> all.writeTo(new DataOutputStream(OutputStream.nullOutputStream())))
                .hasMessageContaining("Add space to the data disk");
    }

    @Test
    void shareThatTakesSecondsForEachChunkReceivesTheWholeDatabase() throws Exception {
        low.set(false);
        LowDiskLimit fresh = new LowDiskLimit(low::get);
        low.set(true);
        ByteArrayOutputStream share = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                fresh.countWait(TimeUnit.SECONDS.toNanos(3));
                super.write(bytes, offset, length);
            }
        };
        try (BackupViews slow = new BackupViews(new OpenViews().newGroup(), () -> {}, fresh, name -> name)) {
            Snapshot all = slow.pipeToDisk(slow.pipeDatabase(out -> out.write(new byte[4 << 20])));
            slow.start();
            all.writeTo(new DataOutputStream(share));
        }

        assertThat(share.size()).isEqualTo(4 << 20);
    }

    @Test
    void waitsForAnEarlierMountDoNotCount() throws InterruptedException {
        views.start(); // Nothing reads the database's part yet.

        assertThat(checks.await(20, TimeUnit.SECONDS)).isTrue();

        assertThatCode(() -> database.writeTo(new DataOutputStream(OutputStream.nullOutputStream())))
                .doesNotThrowAnyException();
    }
}
