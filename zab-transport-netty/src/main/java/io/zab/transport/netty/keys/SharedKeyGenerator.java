package io.zab.transport.netty.keys;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.zab.transport.netty.codec.ValueCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Creates a shared key file. The JDK has no API that issues a certificate, so this runs its keytool program. */
public final class SharedKeyGenerator {
    private static final String ALIAS = "zab";
    private static final String PASSWORD_VARIABLE = "ZAB_KEYTOOL_PASSWORD";
    private static final long KEYTOOL_SECONDS = 120;

    /** The certificate is valid from yesterday, so that a node whose clock is behind accepts it. */
    private static final String OPTIONS = "-genkeypair -keyalg EC -groupname secp256r1 -sigalg SHA256withECDSA"
            + " -startdate -1d -validity 36525 -storetype PKCS12 -alias " + ALIAS + " -storepass:env "
            + PASSWORD_VARIABLE;

    private SharedKeyGenerator() {}

    public static void create(Path file) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw exists(file);
        }
        // Only its owner can open a temporary directory.
        Path directory = Files.createTempDirectory("zab-key");
        Path store = directory.resolve("key.p12");
        Path output = directory.resolve("keytool.txt");
        try {
            String password = UUID.randomUUID().toString();
            runKeytool(store, password, output);
            write(file, toPem(store, password.toCharArray()));
        } finally {
            Files.deleteIfExists(store);
            Files.deleteIfExists(output);
            Files.deleteIfExists(directory);
        }
    }

    private static void runKeytool(Path store, String password, Path output) throws IOException {
        Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        List<String> command = new ArrayList<>(List.of(keytool.toString()));
        command.addAll(List.of(OPTIONS.split(" ")));
        command.addAll(List.of("-dname", "CN=zab shared key", "-keystore", store.toString()));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        // Other users can read a command line, but not the environment.
        builder.environment().put(PASSWORD_VARIABLE, password);
        // These may start an agent or a debugger on a port that this JVM already uses.
        builder.environment().keySet().removeAll(Set.of("JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS"));
        Process process;
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new IOException("Cannot run " + keytool + ". Create the shared key with a full JDK", e);
        }
        try {
            process.getOutputStream().close();
            if (!process.waitFor(KEYTOOL_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(keytool + " did not finish within " + KEYTOOL_SECONDS + " s. Try again");
            }
            if (process.exitValue() != 0) {
                String printed = new String(Files.readAllBytes(output), Charset.defaultCharset());
                throw new IOException(keytool + " failed with status " + process.exitValue() + ": "
                        + ValueCodec.text(printed.strip()));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while waiting for " + keytool);
        } finally {
            process.destroyForcibly();
        }
    }

    private static String toPem(Path file, char[] password) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(in, password);
            return block("PRIVATE KEY", store.getKey(ALIAS, password).getEncoded())
                    + block("CERTIFICATE", store.getCertificate(ALIAS).getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot read the key that keytool created. " + PrivateKeys.supported(), e);
        }
    }

    private static String block(String label, byte[] der) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }

    private static void write(Path file, String pem) throws IOException {
        FileChannel channel = createPrivate(file);
        try (channel) {
            ByteBuffer bytes = ByteBuffer.wrap(pem.getBytes(US_ASCII));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw new IOException("Cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    /** Creates the file with its final mode, so that no other user can open it in between. */
    private static FileChannel createPrivate(Path file) throws IOException {
        FileAttribute<?>[] mode =
                file.getFileSystem().supportedFileAttributeViews().contains("posix")
                        ? new FileAttribute<?>[] {
                            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                        }
                        : new FileAttribute<?>[0];
        try {
            return FileChannel.open(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode);
        } catch (FileAlreadyExistsException _) {
            throw exists(file);
        } catch (NoSuchFileException _) {
            throw new NoSuchFileException(file.toString(), null, "its directory does not exist. Create it first");
        } catch (AccessDeniedException _) {
            throw new AccessDeniedException(file.toString(), null, "permission denied. Choose a writable directory");
        }
    }

    private static FileAlreadyExistsException exists(Path file) {
        return new FileAlreadyExistsException(
                file.toString(), null, "the file exists, and a key is never overwritten. Choose another name");
    }
}
