package io.zab.release;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A jar whose {@code pom.properties} prove which release of zab it holds. */
record ReleaseJar(String version, String location) {
    /** The group is the publisher's choice. The names are listed, because an application's own may begin with "zab-" too. */
    private static final Pattern DESCRIPTOR = Pattern.compile(
            "META-INF/maven/[^/]+/zab-(core|recipes|embedded|zookeeper"
                    + "|sqlite|transport-netty|micrometer|spring-boot-starter|testkit|http|http-core|server)/pom\\.properties");

    /** Each jar is read once, because a deployment may replace the file while its classes stay loaded. */
    private static final Map<String, Optional<ReleaseJar>> BY_LOCATION = new ConcurrentHashMap<>();

    /** Returns null if the class comes from a folder, or from a jar that states no version or several. */
    static @Nullable ReleaseJar of(Class<?> type) {
        URL file = type.getResource("/" + type.getName().replace('.', '/') + ".class");
        try {
            if (file == null
                    || !file.getProtocol().equals("jar")
                    || !(file.openConnection() instanceof JarURLConnection connection)) {
                return null;
            }
            String location = connection.getJarFileURL().toString();
            if (!BY_LOCATION.containsKey(location)) {
                BY_LOCATION.putIfAbsent(location, read(connection, location));
            }
            return BY_LOCATION.getOrDefault(location, Optional.empty()).orElse(null);
        } catch (IOException | RuntimeException _) {
            return null; // A jar that cannot be read proves nothing.
        }
    }

    private static Optional<ReleaseJar> read(JarURLConnection connection, String location) throws IOException {
        // A cached jar would stay open after the application is undeployed.
        connection.setUseCaches(false);
        Set<String> versions = new HashSet<>();
        try (JarFile jar = connection.getJarFile()) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (DESCRIPTOR.matcher(entry.getName()).matches()) {
                    Properties descriptor = new Properties();
                    try (InputStream in = jar.getInputStream(entry)) {
                        descriptor.load(in);
                    }
                    versions.add(descriptor.getProperty("version", ""));
                }
            }
        }
        return versions.size() == 1 && !versions.contains("")
                ? Optional.of(new ReleaseJar(versions.iterator().next(), location))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return version + " in " + location;
    }
}
