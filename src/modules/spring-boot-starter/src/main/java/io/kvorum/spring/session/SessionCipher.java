package io.kvorum.spring.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.springframework.util.Assert;

/**
 * Encrypts stored values with the first secret, and decrypts them with any. Thread-safe.
 *
 * <p>An encrypted value is a marker byte, a random nonce, and the output of AES-256-GCM. Its AES key is the HMAC-SHA256 of its Kvorum key
 * under the secret. So a value cannot be moved to another key, and no AES key comes near GCM's limit of 2^32 random nonces.
 */
final class SessionCipher {
    /** As the first secret, it lets all servers learn a secret before any of them encrypts with it. */
    private static final String NONE = "none";

    /** No plain value starts with it, since it is neither a session format nor valid UTF-8. */
    private static final byte MARKER = (byte) 0xFF;

    private static final int MIN_SECRET_LENGTH = 32;
    private static final int NONCE_BYTES = 12;
    private static final int HEADER_BYTES = 1 + NONCE_BYTES;
    private static final int TAG_BYTES = 16;
    private static final String HMAC = "HmacSHA256";

    /** A value is current when it is stored as this server would store it. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Plaintext(byte[] bytes, boolean isCurrent) {}

    private final List<SecretKeySpec> secrets = new ArrayList<>();
    private final boolean hasSecrets;
    private final boolean encrypts;
    private final SecureRandom random = new SecureRandom();

    SessionCipher(List<String> texts) {
        for (int i = 0; i < texts.size(); i++) {
            // A secret from a file often ends with a newline.
            String text = texts.get(i).strip();
            if (!text.equals(NONE)) {
                secrets.add(parse(text, i + 1, texts.size()));
            }
        }
        this.hasSecrets = !texts.isEmpty();
        this.encrypts = hasSecrets && !texts.get(0).strip().equals(NONE);
    }

    private static SecretKeySpec parse(String text, int position, int count) {
        String which = (count == 1 ? "" : "Secret " + position + " of " + count + " in ") + "kvorum.session.secret ";
        // Spring Boot binds an unresolved placeholder as it is, and its name would make a guessable secret.
        Assert.isTrue(!text.contains("${"), which + "has an unresolved placeholder. Define the variable it refers to");
        Assert.isTrue(
                text.length() >= MIN_SECRET_LENGTH,
                which + "must be at least " + MIN_SECRET_LENGTH
                        + " characters long. Generate a secret with \"openssl rand -base64 32\"");
        return new SecretKeySpec(text.getBytes(UTF_8), HMAC);
    }

    /** Also true for {@code none} alone, which is the choice not to encrypt. */
    boolean hasSecrets() {
        return hasSecrets;
    }

    boolean encrypts() {
        return encrypts;
    }

    /** Without a secret to encrypt with, the result is the value itself. */
    byte[] encrypt(String key, byte[] value) {
        if (!encrypts) {
            return value;
        }
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        byte[] stored = ByteBuffer.allocate(HEADER_BYTES + value.length + TAG_BYTES)
                .put(MARKER)
                .put(nonce)
                .array();
        try {
            cipher(Cipher.ENCRYPT_MODE, secrets.get(0), key, stored)
                    .doFinal(value, 0, value.length, stored, HEADER_BYTES);
            return stored;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This JVM cannot encrypt sessions with AES-GCM", e);
        }
    }

    /** Also accepts a plain value, so that sessions from before the first secret stay logged in. */
    Plaintext decrypt(String key, byte[] stored) throws IOException {
        if (stored.length == 0 || stored[0] != MARKER) {
            return new Plaintext(stored, !encrypts);
        }
        if (stored.length < HEADER_BYTES + TAG_BYTES) {
            throw new IOException("The encrypted value is truncated");
        }
        for (int i = 0; i < secrets.size(); i++) {
            Optional<byte[]> value = decryptWith(secrets.get(i), key, stored);
            if (value.isPresent()) {
                return new Plaintext(value.get(), encrypts && i == 0);
            }
        }
        throw new IOException(
                "The value is corrupt, or was encrypted with a secret that is missing from kvorum.session.secret on"
                        + " this server");
    }

    private static Optional<byte[]> decryptWith(SecretKeySpec secret, String key, byte[] stored) {
        try {
            return Optional.of(cipher(Cipher.DECRYPT_MODE, secret, key, stored)
                    .doFinal(stored, HEADER_BYTES, stored.length - HEADER_BYTES));
        } catch (AEADBadTagException e) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This JVM cannot decrypt sessions with AES-GCM", e);
        }
    }

    private static Cipher cipher(int mode, SecretKeySpec secret, String key, byte[] header)
            throws GeneralSecurityException {
        Mac derivation = Mac.getInstance(HMAC);
        derivation.init(secret);
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(derivation.doFinal(key.getBytes(UTF_8)), "AES"),
                new GCMParameterSpec(TAG_BYTES * Byte.SIZE, header, 1, NONCE_BYTES));
        return cipher;
    }
}
