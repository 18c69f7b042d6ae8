package io.zab.transport.netty.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates and private keys from PEM and DER files. Text outside the PEM blocks and white space within them
 * are ignored. An incomplete block is an error, so that a half-written trust file does not drop an authority.
 */
public final class PemFiles {
    private static final Pattern MARKER = Pattern.compile("-----(BEGIN|END) ([A-Z0-9 ]{1,40})-----");

    /** White space, no-break spaces, and line breaks that were escaped for JSON or an environment variable. */
    private static final Pattern BLANK = Pattern.compile("\\s|\\xC2?\\xA0|\\\\[rn]");

    private static final Set<String> CERTIFICATE_LABELS =
            Set.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE", "PKCS7");

    /** How {@code -----BEGIN} starts after a second Base64 encoding, as in the YAML of a Kubernetes secret. */
    private static final String BASE64_OF_BEGIN = "LS0tLS1CRUdJT";

    private record Block(String label, String body) {}

    private PemFiles() {}

    /** Returns whether the file has the start of a PEM block. */
    static boolean isPem(KeyFile file) {
        return text(file).contains("-----BEGIN ");
    }

    /** Returns whether {@code text} has the start of a PEM block, as it is or in Base64. */
    static boolean looksLikePem(String text) {
        return text.contains("-----BEGIN") || text.contains(BASE64_OF_BEGIN);
    }

    /** Returns the file's distinct certificates, in order. There is at least one. */
    public static List<X509Certificate> certificates(KeyFile file) throws KeyException {
        List<Block> blocks = blocks(file);
        Set<X509Certificate> found = new LinkedHashSet<>(blocks.isEmpty() ? decode(file.bytes()) : List.of());
        for (Block block : blocks) {
            if (CERTIFICATE_LABELS.contains(block.label)) {
                List<X509Certificate> decoded = decode(base64(block, file));
                if (decoded.isEmpty()) {
                    throw corrupt(block, file);
                }
                found.addAll(decoded);
            }
        }
        if (found.isEmpty()) {
            throw missing("certificate", "CERTIFICATE", blocks, file);
        }
        return List.copyOf(found);
    }

    /** Returns the file's only private key. */
    static PrivateKey privateKey(KeyFile file) throws KeyException {
        List<Block> blocks = blocks(file);
        if (blocks.isEmpty()) {
            PrivateKey key = PrivateKeys.decode(file.bytes());
            if (key != null) {
                return key;
            }
            throw PrivateKeys.isEncrypted(file.bytes())
                    ? encrypted(file, " -inform DER")
                    : missing("private key", "PRIVATE KEY", blocks, file);
        }
        List<Block> keys = blocks.stream()
                .filter(block -> block.label.endsWith("PRIVATE KEY"))
                .distinct()
                .toList();
        if (keys.isEmpty()) {
            throw missing("private key", "PRIVATE KEY", blocks, file);
        }
        if (keys.size() > 1) {
            throw file.error("holds " + keys.size() + " private keys. Keep only the one that this node should use");
        }
        Block block = keys.getFirst();
        if (block.label.startsWith("ENCRYPTED") || block.body.contains("Proc-Type:")) {
            throw encrypted(file, "");
        }
        if (block.label.startsWith("OPENSSH")) {
            throw file.error("holds an OpenSSH key. Use the key of this node's certificate, or convert a copy with:"
                    + " ssh-keygen -p -m PKCS8 -f COPY");
        }
        PrivateKey key = PrivateKeys.decode(base64(block, file));
        if (key == null) {
            throw file.error("holds a private key that is corrupt or of an unsupported type. " + PrivateKeys.supported()
                    + ". Inspect it with: openssl pkey -noout -text_pub -in " + file.path());
        }
        return key;
    }

    /** Returns the file as text. Removing zero bytes also decodes the UTF-16 that Windows PowerShell writes. */
    private static String text(KeyFile file) {
        return new String(file.bytes(), ISO_8859_1).replace("\0", "");
    }

    private static List<Block> blocks(KeyFile file) throws KeyException {
        String text = text(file);
        List<Block> blocks = new ArrayList<>();
        Matcher marker = MARKER.matcher(text);
        int end = 0;
        while (marker.find()) {
            String label = marker.group(2);
            int start = marker.end();
            if (!marker.group(1).equals("BEGIN")
                    || !marker.find()
                    || !marker.group().equals("-----END " + label + "-----")) {
                throw file.error("is incomplete: its " + label + " block lacks a BEGIN or END line. Copy the whole file"
                        + " again");
            }
            blocks.add(new Block(label, text.substring(start, marker.start())));
            end = marker.end();
        }
        if (text.indexOf("-----B", end) >= 0) {
            throw file.error("is incomplete: it ends within a BEGIN line. Copy the whole file again");
        }
        return blocks;
    }

    private static byte[] base64(Block block, KeyFile file) throws KeyException {
        try {
            return Base64.getDecoder().decode(BLANK.matcher(block.body).replaceAll(""));
        } catch (IllegalArgumentException _) {
            throw corrupt(block, file);
        }
    }

    /** Decodes a DER certificate or PKCS#7 bundle. Returns an empty list for anything else. */
    private static List<X509Certificate> decode(byte[] der) {
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            try {
                return Certificates.x509(factory.generateCertificates(new ByteArrayInputStream(der)));
            } catch (CertificateException _) {
                // OpenSSL's TRUSTED CERTIFICATE has its trust settings after the certificate.
                return Certificates.x509(List.of(factory.generateCertificate(new ByteArrayInputStream(der))));
            }
        } catch (CertificateException | RuntimeException _) {
            return List.of();
        }
    }

    private static KeyException corrupt(Block block, KeyFile file) {
        return file.error("has a corrupt " + block.label + " block. Copy the file again from its source");
    }

    private static KeyException encrypted(KeyFile file, String options) {
        return file.error("holds an encrypted private key. Use Tls.pkcs12(...), or decrypt the key with: openssl pkey"
                + options + " -in " + file.path() + " -out decrypted.key");
    }

    private static KeyException missing(String what, String label, List<Block> blocks, KeyFile file) {
        if (!blocks.isEmpty()) {
            List<String> labels =
                    blocks.stream().map(Block::label).distinct().limit(5).toList();
            return file.error("holds no " + what + ", only " + String.join(" and ", labels) + ". Give a file with a "
                    + label + " block, and check the order of the paths");
        }
        if (KeyStores.isKeyStore(file)) {
            return file.error("is a key store. Use Tls.pkcs12(...), or convert PKCS#12 with: openssl pkcs12 -nodes -in "
                    + file.path() + " -out converted.pem");
        }
        if (text(file).contains(BASE64_OF_BEGIN)) {
            return file.error("holds PEM text in Base64. Decode it with: base64 -d " + file.path());
        }
        return file.error(
                "holds no " + what + " in PEM or DER form. Give a file with a line like -----BEGIN " + label + "-----");
    }
}
