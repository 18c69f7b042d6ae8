import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.RecordComponentNode;

/**
 * Reduces a library jar to its public API: signatures without code. The same input gives the same output bytes.
 *
 * <p>Run by {@code update-baseline.sh} with two arguments: the library jar and the stub jar to write.
 */
public final class ApiStubs {
    /** Packages whose types are public only for the other zab modules. */
    private static final Pattern INTERNAL = Pattern.compile(
            "io/zab/(codec|collect|concurrent|heap|protocol|record|release|storage|runtime|(embedded|recipes|spring|testkit|zookeeper)/internal|transport/netty/\\w+)/");

    private static final Pattern TYPE_NAME = Pattern.compile("io/zab/[\\w/$]+");

    private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2026, 1, 1, 0, 0);

    private ApiStubs() {}

    public static void main(String[] args) throws IOException {
        Map<String, ClassNode> classes = read(Path.of(args[0]));
        Map<String, ClassNode> api = new TreeMap<>();
        for (ClassNode type : classes.values()) {
            if (isVisible(type.access) && !isInternal(type.name)) {
                include(type.name, classes, api);
            }
        }
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(Path.of(args[1])))) {
            for (ClassNode type : api.values()) {
                ZipEntry entry = new ZipEntry(type.name + ".class");
                entry.setTimeLocal(ENTRY_TIME);
                out.putNextEntry(entry);
                out.write(stub(type, classes));
            }
        }
    }

    private static Map<String, ClassNode> read(Path jar) throws IOException {
        Map<String, ClassNode> classes = new TreeMap<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().endsWith(".class")) {
                    try (InputStream in = zip.getInputStream(entry)) {
                        ClassNode type = new ClassNode();
                        new ClassReader(in).accept(type, ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG);
                        classes.put(type.name, type);
                    }
                }
            }
        }
        return classes;
    }

    /** Adds a type and its supertypes: a package-private supertype can contribute public members. */
    private static void include(String name, Map<String, ClassNode> classes, Map<String, ClassNode> api) {
        ClassNode type = classes.get(name);
        if (type != null && !isInternal(name) && api.put(name, type) == null) {
            include(type.superName, classes, api);
            type.interfaces.forEach(each -> include(each, classes, api));
        }
    }

    private static byte[] stub(ClassNode type, Map<String, ClassNode> classes) {
        type.interfaces.removeIf(ApiStubs::isInternal);
        type.fields.removeIf(field -> !isVisible(field.access) || !isUsable(classes, field.desc + field.signature));
        type.methods.removeIf(
                method -> !isVisible(method.access) || !isUsable(classes, method.desc + method.signature));
        if (type.recordComponents != null) {
            // The accessors carry the types. The components are kept for their names and order.
            for (RecordComponentNode component : type.recordComponents) {
                component.descriptor = "Ljava/lang/Object;";
                component.signature = null;
            }
        }
        for (MethodNode method : type.methods) {
            if ((method.access & (Opcodes.ACC_ABSTRACT | Opcodes.ACC_NATIVE)) == 0) {
                // The shortest valid body: "throw null".
                method.visitInsn(Opcodes.ACONST_NULL);
                method.visitInsn(Opcodes.ATHROW);
            }
        }
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.accept(writer);
        return writer.toByteArray();
    }

    private static boolean isVisible(int access) {
        return (access & (Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) != 0;
    }

    private static boolean isInternal(String name) {
        return INTERNAL.matcher(name).lookingAt();
    }

    /** Returns whether application code may name every type in a signature. */
    private static boolean isUsable(Map<String, ClassNode> classes, String signature) {
        return TYPE_NAME
                .matcher(signature)
                .results()
                .map(MatchResult::group)
                .noneMatch(name ->
                        isInternal(name) || (classes.containsKey(name) && !isVisible(classes.get(name).access)));
    }
}
