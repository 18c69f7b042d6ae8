package io.zab.transport.netty.loop;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.jar.Attributes;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * Reads the versions of Netty and protobuf-java from the jars that supply their classes. Netty's own {@code Version}
 * class is not used, because it also reports shaded copies such as gRPC's.
 */
public final class LibraryVersions {
    private LibraryVersions() {}

    /** Returns the versions of the Netty jars that the transport uses, by artifact. Omits those that are unknown. */
    public static Map<String, String> netty() {
        Map<String, String> versions = new LinkedHashMap<>();
        addNetty(versions, "netty-common", "io/netty/util/NetUtil.class");
        addNetty(versions, "netty-buffer", "io/netty/buffer/ByteBuf.class");
        addNetty(versions, "netty-transport", "io/netty/channel/Channel.class");
        addNetty(versions, "netty-transport-native-unix-common", "io/netty/channel/unix/Socket.class");
        addNetty(versions, "netty-transport-classes-epoll", "io/netty/channel/epoll/Epoll.class");
        addNetty(versions, "netty-transport-native-epoll", "META-INF/native/libnetty_transport_native_epoll_x86_64.so");
        return versions;
    }

    private static void addNetty(Map<String, String> versions, String artifact, String resource) {
        Properties properties = new Properties();
        try (InputStream in = openBeside(resource, "META-INF/io.netty.versions.properties")) {
            properties.load(in);
        } catch (IOException | IllegalArgumentException _) {
            return; // The jar is absent or repackaged.
        }
        String version = properties.getProperty(artifact + ".version");
        if (version != null) {
            versions.put(artifact, version);
        }
    }

    /** Returns the version of protobuf-java, or null if its jar is absent or repackaged. */
    public static @Nullable String protobuf() {
        try (InputStream in = openBeside("com/google/protobuf/Message.class", "META-INF/MANIFEST.MF")) {
            Attributes manifest = new Manifest(in).getMainAttributes();
            return "com.google.protobuf".equals(manifest.getValue("Bundle-SymbolicName"))
                    ? manifest.getValue("Bundle-Version")
                    : null;
        } catch (IOException | IllegalArgumentException _) {
            return null;
        }
    }

    /** Opens {@code file} in the jar that supplies {@code resource}. */
    private static InputStream openBeside(String resource, String file) throws IOException {
        ClassLoader loader = LibraryVersions.class.getClassLoader();
        URL found = loader == null ? null : loader.getResource(resource);
        String url = found == null ? "" : found.toExternalForm();
        if (!url.endsWith(resource)) {
            throw new IOException("No jar supplies " + resource);
        }
        String root = url.substring(0, url.length() - resource.length());
        URLConnection connection = URI.create(root + file).toURL().openConnection();
        // A cached jar would stay open after the application is undeployed.
        connection.setUseCaches(false);
        return connection.getInputStream();
    }
}
