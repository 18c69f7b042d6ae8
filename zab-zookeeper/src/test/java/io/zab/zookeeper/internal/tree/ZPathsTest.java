package io.zab.zookeeper.internal.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.zookeeper.common.PathUtils;
import org.junit.jupiter.api.Test;

class ZPathsTest {
    @Test
    void acceptsTheSameCharactersAsZooKeeper() {
        assertThat(IntStream.rangeClosed(0, Character.MAX_VALUE).mapToObj(c -> "/a" + (char) c))
                .allMatch(ZPathsTest::agrees);
    }

    @Test
    void acceptsTheSameSlashesAndDotsAsZooKeeper() {
        List<String> paths = new ArrayList<>(List.of(""));
        for (int i = 0; paths.get(i).length() < 7; i++) {
            for (String next : List.of("/", ".", "a")) {
                paths.add(paths.get(i) + next);
            }
        }

        assertThat(paths).allMatch(ZPathsTest::agrees);
    }

    private static boolean agrees(String path) {
        try {
            PathUtils.validatePath(path);
            return ZPaths.isValid(path);
        } catch (IllegalArgumentException _) {
            return !ZPaths.isValid(path);
        }
    }
}
