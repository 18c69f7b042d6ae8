package io.zab.runtime.ondisk;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Operations on a folder with everything in it. Files that disappear meanwhile are skipped. */
public final class FolderTree {
    private FolderTree() {}

    private static class Visitor extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            return e instanceof NoSuchFileException ? FileVisitResult.CONTINUE : super.visitFileFailed(file, e);
        }
    }

    public static List<Path> children(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.toList();
        }
    }

    public static void clear(Path folder) throws IOException {
        for (Path child : children(folder)) {
            delete(child);
        }
    }

    /** Deletes links, but not their targets. */
    public static void delete(Path root) throws IOException {
        Files.walkFileTree(root, new Visitor() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.deleteIfExists(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException e) throws IOException {
                Files.deleteIfExists(folder);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    static long size(Path root) throws IOException {
        AtomicLong bytes = new AtomicLong();
        Files.walkFileTree(root.toRealPath(), new Visitor() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                bytes.addAndGet(attributes.size());
                return FileVisitResult.CONTINUE;
            }
        });
        return bytes.get();
    }

    /** Copies the targets of linked files, so that nothing that is written to the copy reaches the original. */
    static void copy(Path root, Path target) throws IOException {
        Path from = root.toRealPath();
        Files.walkFileTree(from, new Visitor() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) throws IOException {
                Files.createDirectories(target.resolve(from.relativize(folder)));
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Path copy = Files.copy(file, target.resolve(from.relativize(file)));
                // The original may be on a read-only volume.
                var _ = copy.toFile().setWritable(true);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
