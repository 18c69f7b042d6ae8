package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.concurrent.Callable;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.commons.ClassRemapper;
import net.bytebuddy.jar.asm.commons.Remapper;
import org.junit.jupiter.api.Test;

/** A shrinker renames or removes zab's methods, so a codec must not look one up by its name. */
class ObfuscatedCodecTest {
    public record Row(String name, long count) implements Callable<Object> {
        @Override
        public Object call() throws IOException {
            Codec<Row> codec = Codec.records(Row.class);
            return codec.decode(codec.encode(this));
        }
    }

    /** Renames the methods of the classes in {@link ComposedRecord}, unless an interface may declare them. */
    private static final class Renamer extends Remapper {
        private int renamed;

        Renamer() {
            super(Opcodes.ASM9);
        }

        @Override
        public String mapMethodName(String owner, String name, String descriptor) {
            boolean inherited = Set.of("<init>", "accept", "apply", "equals", "hashCode", "toString")
                    .contains(name);
            if (inherited || !owner.matches("io/zab/codec/ComposedRecord.(Component|Refusal)")) {
                return name;
            }
            renamed++;
            return name + "0";
        }
    }

    private static final class RenamingLoader extends ClassLoader {
        private final Renamer renamer = new Renamer();

        RenamingLoader() {
            super(getPlatformClassLoader());
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            try (InputStream in = Codec.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
                ClassWriter renamed = new ClassWriter(0);
                new ClassReader(in).accept(new ClassRemapper(renamed, renamer), 0);
                byte[] bytes = renamed.toByteArray();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    @Test
    void recordCodecWorksAfterItsMethodsAreRenamed() throws Exception {
        var loader = new RenamingLoader();
        var row = (Callable<?>) loader.loadClass(Row.class.getName())
                .getConstructor(String.class, long.class)
                .newInstance("a", 1L);

        assertThat(row.call()).isEqualTo(row);
        assertThat(loader.renamer.renamed).isPositive();
    }
}
