package io.zab.sqlite;

import static org.assertj.core.api.Assertions.catchThrowable;

import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;
import org.springframework.asm.ClassReader;

/** Finds the driver's fields and methods in the module's class files, and loads the module with one of those references broken. */
final class DriverReferences {
    private static final int FIELD = 9;
    private static final int INTERFACE_METHOD = 11;

    private final Map<String, byte[]> classes = new HashMap<>();

    DriverReferences() throws Exception {
        Path source = Path.of(
                Sqlite.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (FileSystem jar = Files.isDirectory(source) ? null : FileSystems.newFileSystem(source);
                Stream<Path> files = Files.list((jar == null ? source : jar.getPath("/")).resolve("io/zab/sqlite"))) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString().replace(".class", "");
                classes.put("io.zab.sqlite." + name, Files.readAllBytes(file));
            }
        }
    }

    Set<String> members() {
        Set<String> members = new TreeSet<>();
        classes.values().forEach(bytes -> visit(bytes, (member, _) -> members.add(member)));
        return members;
    }

    /** Returns what {@link DriverVersion#check} throws without that member, or null. */
    Throwable checkWithout(String missing) {
        ClassLoader loader = new ClassLoader(Sqlite.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                Class<?> loaded = findLoadedClass(name);
                if (loaded != null || !classes.containsKey(name)) {
                    return loaded != null ? loaded : super.loadClass(name, resolve);
                }
                byte[] bytes = without(missing, classes.get(name));
                return defineClass(name, bytes, 0, bytes.length);
            }
        };
        Throwable thrown = catchThrowable(() -> {
            Method check = loader.loadClass(DriverVersion.class.getName()).getDeclaredMethod("check");
            check.setAccessible(true);
            check.invoke(null);
        });
        return thrown == null ? null : thrown.getCause();
    }

    /** Renames the member to "Code", which each class with a method has among its constants. */
    private static byte[] without(String missing, byte[] original) {
        ByteBuffer bytes = ByteBuffer.wrap(original.clone());
        ClassReader reader = new ClassReader(original);
        visit(original, (member, nameAt) -> {
            for (int i = 1; member.equals(missing) && i < reader.getItemCount(); i++) {
                int at = reader.getItem(i);
                if (at > 0 && original[at - 1] == 1 && bytes.getShort(at) == 4 && bytes.getInt(at + 2) == 0x436F6465) {
                    bytes.putShort(nameAt, (short) i);
                }
            }
        });
        return bytes.array();
    }

    /** Passes on each reference to the driver, and the offset of its name's index. */
    private static void visit(byte[] bytes, ObjIntConsumer<String> visitor) {
        ClassReader reader = new ClassReader(bytes);
        char[] buffer = new char[reader.getMaxStringLength()];
        for (int i = 1; i < reader.getItemCount(); i++) {
            int at = reader.getItem(i);
            if (at > 0 && bytes[at - 1] >= FIELD && bytes[at - 1] <= INTERFACE_METHOD) {
                int nameAt = reader.getItem(reader.readUnsignedShort(at + 2));
                String name = reader.readUTF8(nameAt, buffer);
                String owner = declarer(reader.readClass(at, buffer).replace('/', '.'), name);
                // The error codes are SQLite's own, and the check itself needs the loader.
                if (owner.matches("org\\.sqlite\\.(?!SQLite(ErrorCode|Exception|JDBCLoader)).*")
                        && !name.equals("<init>")) {
                    visitor.accept(owner + "." + name + reader.readUTF8(nameAt + 2, buffer), nameAt);
                }
            }
        }
    }

    /** A subclass of the driver's classes refers to inherited members as its own. */
    private static String declarer(String owner, String name) {
        for (Class<?> subclass : new Class<?>[] {KeptStatement.class, JavaFunction.class}) {
            boolean inherits = owner.equals(subclass.getName())
                    && Stream.<Member>concat(
                                    Stream.of(subclass.getDeclaredFields()), Stream.of(subclass.getDeclaredMethods()))
                            .noneMatch(member -> member.getName().equals(name));
            if (inherits) {
                return subclass.getSuperclass().getName();
            }
        }
        return owner;
    }
}
