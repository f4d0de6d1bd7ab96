package io.kvorum.tls;

import io.kvorum.runtime.NamedFile;
import io.vertx.core.net.impl.pkcs1.PrivateKeyParser;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses certificates and keys in PEM format. Text around the blocks is ignored, and one file may hold both. */
public final class Pem {
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
    private static final String KEY = "PRIVATE KEY";
    private static final String CERTIFICATE = "CERTIFICATE";

    private Pem() {}

    /**
     * Parses all certificates in a file, in order.
     *
     * @throws IllegalArgumentException if the file is invalid or has no certificate
     */
    public static List<X509Certificate> certificates(NamedFile file, String text) {
        List<Block> blocks = blocks(file, text, "openssl x509 -inform der -in FILE");
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks) {
            if (block.label.equals(CERTIFICATE)) {
                try {
                    certificates.add((X509Certificate) CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(block.bytes())));
                } catch (CertificateException | IllegalArgumentException damaged) {
                    throw file.unusable(
                            "certificate #" + (certificates.size() + 1) + " is corrupt; copy the file again");
                }
            }
        }
        if (certificates.isEmpty()) {
            throw lacks(file, CERTIFICATE, blocks, KEY);
        }
        return List.copyOf(certificates);
    }

    /**
     * Parses a file's only private key, in PKCS#8, PKCS#1 or SEC1 format.
     *
     * @throws IllegalArgumentException if the file is invalid; the message says why
     */
    public static PrivateKey key(NamedFile file, String text) {
        List<Block> blocks = blocks(file, text, "openssl pkey -inform der -in FILE");
        List<Block> keys =
                blocks.stream().filter(block -> block.label.endsWith(KEY)).toList();
        if (keys.isEmpty()) {
            throw lacks(file, KEY, blocks, CERTIFICATE);
        }
        if (keys.size() > 1) {
            throw file.unusable("it contains " + keys.size() + " private keys; keep only the key that matches the"
                    + " certificate");
        }
        Block key = keys.get(0);
        if (key.label.startsWith("ENCRYPTED") || key.body.contains("Proc-Type:")) {
            throw file.unusable("the key is encrypted. Remove the passphrase with \"openssl pkey -in FILE -out NEW\"");
        }
        if (isEdDsa(key)) {
            throw file.unusable("Ed25519 and Ed448 keys are not supported; use a P-256, P-384 or RSA key");
        }
        try {
            return switch (key.label) {
                case "RSA " + KEY ->
                    KeyFactory.getInstance("RSA").generatePrivate(PrivateKeyParser.getRSAKeySpec(key.bytes()));
                case "EC " + KEY ->
                    KeyFactory.getInstance("EC").generatePrivate(PrivateKeyParser.getECKeySpec(key.bytes()));
                default -> pkcs8(new PKCS8EncodedKeySpec(key.bytes()));
            };
        } catch (GeneralSecurityException | RuntimeException unreadable) {
            // The cause is dropped, because a parser's message may quote the key.
            throw file.unusable("its " + key.label + " block is corrupt or does not contain a P-256, P-384 or RSA key");
        }
    }

    private static boolean isEdDsa(Block key) {
        try {
            KeyFactory.getInstance("EdDSA").generatePrivate(new PKCS8EncodedKeySpec(key.bytes()));
            return true;
        } catch (GeneralSecurityException | RuntimeException otherKind) {
            return false;
        }
    }

    private static PrivateKey pkcs8(PKCS8EncodedKeySpec encoded) throws GeneralSecurityException {
        try {
            return KeyFactory.getInstance("EC").generatePrivate(encoded);
        } catch (InvalidKeySpecException otherKind) {
            // The key's algorithm can be found only by trying each factory.
            return KeyFactory.getInstance("RSA").generatePrivate(encoded);
        }
    }

    private static IllegalArgumentException lacks(NamedFile file, String wanted, List<Block> blocks, String partner) {
        List<String> found =
                blocks.stream().map(block -> block.label).distinct().toList();
        return file.unusable("it contains no " + wanted + " block, only " + String.join(" and ", found)
                + (found.stream().anyMatch(label -> label.endsWith(partner))
                        ? "; are the certificate and key files swapped?"
                        : ""));
    }

    private static List<Block> blocks(NamedFile file, String text, String fromDer) {
        if (text.isBlank()) {
            throw file.unusable("it is empty");
        }
        List<Block> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int end = 0;
        while (begin.find(end)) {
            end = text.indexOf("-----END " + begin.group(1) + "-----", begin.end());
            if (end < 0) {
                throw file.unusable("its " + begin.group(1) + " block is truncated; copy the file again");
            }
            blocks.add(new Block(begin.group(1), text.substring(begin.end(), end)));
        }
        if (blocks.isEmpty()) {
            throw file.unusable("it is not in PEM format (no -----BEGIN line). Convert DER with \"" + fromDer
                    + " -out NEW\", or PKCS#12 with \"openssl pkcs12 -nodes -in FILE -out NEW\"");
        }
        return blocks;
    }

    /** A PEM block. It is not a record, because the generated toString would print a private key. */
    private static final class Block {
        private final String label;
        private final String body;

        Block(String label, String body) {
            this.label = label;
            this.body = body;
        }

        byte[] bytes() {
            return Base64.getDecoder().decode(body.replaceAll("\\s", ""));
        }
    }
}
