package io.zab.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FilesInUseTest {
    private final Set<String> inUse = new HashSet<>(Set.of("log/0", "snapshots/0"));
    private final List<String> deleted = new ArrayList<>();
    private final PostponedDeletions deletions =
            new PostponedDeletions(Path.of("data"), name -> !inUse.contains(name) && deleted.add(name));

    @Test
    void onlyTheFilesInUseWait() throws IOException {
        for (String name : List.of("log/0", "log/1", "snapshots/0", "snapshots/1")) {
            deletions.add(name);
        }
        inUse.clear();
        deletions.retry();
        assertThat(deleted).containsExactly("log/1", "snapshots/1", "log/0", "snapshots/0");
    }

    @Test
    void aNameThatIsUsedAgainIsNotDeleted() throws IOException {
        deletions.add("snapshots/0");
        deletions.cancel("snapshots/0");
        inUse.clear();
        deletions.retry();
        assertThat(deleted).isEmpty();
    }

    @Test
    void retriesOnlyTheErrorsThatWindowsReportsForAFileInUse() {
        List<IOException> errors =
                List.of(new FileSystemException("a"), new AccessDeniedException("a"), new NoSuchFileException("a"));
        for (boolean posix : new boolean[] {false, true}) {
            ArrayDeque<IOException> next = new ArrayDeque<>(errors);
            assertThatThrownBy(() -> new SharingRetry(posix).run(Path.of("a"), () -> {
                        throw next.remove();
                    }))
                    .isSameAs(errors.get(posix ? 0 : 2));
        }
    }
}
