package io.zab.transport.netty.keys;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.PSSParameterSpec;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.EncryptedPrivateKeyInfo;
import org.jspecify.annotations.Nullable;

/** Decodes private keys. The JDK reads only PKCS#8, so PKCS#1 and SEC1 keys are first wrapped in that structure. */
final class PrivateKeys {
    private static final HexFormat HEX = HexFormat.of();
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

    // Object identifiers in DER. The one for RSA is followed by its null parameter.
    private static final String RSA = "06092a864886f70d0101010500";
    private static final String EC = "06072a8648ce3d0201";
    private static final String P256 = "06082a8648ce3d030107";
    private static final String P384 = "06052b81040022";
    private static final String P521 = "06052b81040023";
    private static final String PBES2 = "06092a864886f70d01050d";

    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final String VERSION_0 = "020100";

    private PrivateKeys() {}

    /** Returns a sentence that lists the supported keys. */
    static String supported() {
        return "Use RSA, EdDSA, or EC on the named curve P-256, P-384 or P-521";
    }

    /** Decodes an unencrypted key in PKCS#8, PKCS#1 or SEC1 form. Returns null for anything else. */
    static @Nullable PrivateKey decode(byte[] der) {
        for (String algorithm : ALGORITHMS) {
            PrivateKey key = pkcs8(algorithm, der);
            if (key != null) {
                return key;
            }
        }
        String hex = HEX.formatHex(der);
        for (String curve : List.of(P256, P384, P521)) {
            if (hex.contains(curve)) {
                return pkcs8("EC", wrap(EC + curve, hex));
            }
        }
        return pkcs8("RSA", wrap(RSA, hex));
    }

    /** Returns whether {@code der} is an encrypted PKCS#8 key. */
    static boolean isEncrypted(byte[] der) {
        try {
            var _ = new EncryptedPrivateKeyInfo(der);
            return true;
        } catch (IOException | RuntimeException _) {
            // Some JDKs cannot parse the parameters of every PBES2 cipher.
            return HEX.formatHex(der, 0, Math.min(der.length, 20)).contains(PBES2);
        }
    }

    /** Returns whether this Java runtime can sign with the key. */
    static boolean canSign(PrivateKey key) {
        try {
            var _ = sign(key);
            return true;
        } catch (GeneralSecurityException | RuntimeException _) {
            return false;
        }
    }

    /** Returns whether the two keys are a pair, by verifying a signature. */
    static boolean matches(PrivateKey key, PublicKey publicKey) {
        try {
            Signature signature = signature(key);
            signature.initVerify(publicKey);
            signature.update((byte) 0);
            return signature.verify(sign(key));
        } catch (GeneralSecurityException | RuntimeException _) {
            return false; // The keys are of different types.
        }
    }

    private static byte[] sign(PrivateKey key) throws GeneralSecurityException {
        Signature signature = signature(key);
        signature.initSign(key);
        signature.update((byte) 0);
        return signature.sign();
    }

    private static Signature signature(PrivateKey key) throws GeneralSecurityException {
        String algorithm = key.getAlgorithm();
        Signature signature = Signature.getInstance(
                switch (algorithm) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> algorithm;
                });
        if (algorithm.equals("RSASSA-PSS")) {
            signature.setParameter(
                    key instanceof RSAKey rsa && rsa.getParams() != null
                            ? rsa.getParams()
                            : new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
        }
        return signature;
    }

    private static @Nullable PrivateKey pkcs8(String algorithm, byte[] der) {
        try {
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
        } catch (GeneralSecurityException | RuntimeException _) {
            return null;
        }
    }

    /** Returns the PKCS#8 structure for a key. Both arguments are DER in hexadecimal. */
    private static byte[] wrap(String algorithm, String key) {
        return HEX.parseHex(element(SEQUENCE, VERSION_0 + element(SEQUENCE, algorithm) + element(OCTET_STRING, key)));
    }

    /** Returns a DER element. A length above 127 is preceded by the number of its bytes. */
    private static String element(int tag, String contents) {
        int length = contents.length() / 2;
        byte[] digits = ByteBuffer.allocate(Integer.BYTES).putInt(length).array();
        int leadingZeros = Integer.numberOfLeadingZeros(length | 1) / Byte.SIZE;
        String count = length < 0x80 ? "" : HEX.toHexDigits((byte) (0x80 | (Integer.BYTES - leadingZeros)));
        return HEX.toHexDigits((byte) tag) + count + HEX.formatHex(digits, leadingZeros, Integer.BYTES) + contents;
    }
}
