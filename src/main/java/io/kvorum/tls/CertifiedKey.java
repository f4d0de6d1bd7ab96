package io.kvorum.tls;

import io.kvorum.runtime.NamedFile;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;

/** A certificate chain and its matching private key. */
public final class CertifiedKey {
    private static final int MIN_RSA_BITS = 2048;
    private static final int MAX_EC_BITS = 384;

    private final List<X509Certificate> chain;
    private final PrivateKey key;

    private CertifiedKey(List<X509Certificate> chain, PrivateKey key) {
        this.chain = chain;
        this.key = key;
    }

    /**
     * Parses the contents of the certificate and key files. The chain may be in any order, and unrelated certificates are dropped.
     *
     * @throws IllegalArgumentException if a file is invalid; the message says which and why
     */
    public static CertifiedKey read(NamedFile certificateFile, String certificates, NamedFile keyFile, String keyText) {
        List<X509Certificate> all = Pem.certificates(certificateFile, certificates);
        PrivateKey key = Pem.key(keyFile, keyText);
        byte[] signed = signed(key, keyFile);
        X509Certificate own = all.stream()
                .filter(certificate -> verifies(certificate.getPublicKey(), signed))
                .findFirst()
                .orElseThrow(() -> keyFile.unusable("it does not match the certificate in " + certificateFile.path()
                        + "; use the key that the certificate was issued for"));
        if (own.getPublicKey() instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() < MIN_RSA_BITS) {
            throw keyFile.unusable("the RSA key has only " + rsa.getModulus().bitLength()
                    + " bits; generate a key with at least " + MIN_RSA_BITS + " bits");
        }
        if (own.getPublicKey() instanceof ECPublicKey ec
                && ec.getParams().getOrder().bitLength() > MAX_EC_BITS) {
            throw keyFile.unusable("the key uses an elliptic curve that nodes and browsers do not support; use a"
                    + " P-256, P-384 or RSA key");
        }
        List<X509Certificate> latestFirst = all.stream()
                .sorted(Comparator.comparing(Certificates::end).reversed())
                .toList();
        return new CertifiedKey(chainOf(own, latestFirst), key);
    }

    /** Builds the chain. Of a CA's renewed certificates, only the latest is used. One that another root has cross-signed is added too. */
    private static List<X509Certificate> chainOf(X509Certificate own, List<X509Certificate> all) {
        List<X509Certificate> chain = new ArrayList<>(List.of(own));
        for (int i = 0; i < chain.size(); i++) {
            for (X509Certificate next : all) {
                if (Certificates.isSignedBy(chain.get(i), next)
                        && chain.stream().noneMatch(link -> isSameButForDates(link, next))) {
                    chain.add(next);
                }
            }
        }
        return List.copyOf(chain);
    }

    private static boolean isSameButForDates(X509Certificate one, X509Certificate other) {
        return one.getPublicKey().equals(other.getPublicKey())
                && one.getSubjectX500Principal().equals(other.getSubjectX500Principal())
                && one.getIssuerX500Principal().equals(other.getIssuerX500Principal());
    }

    private static byte[] signed(PrivateKey key, NamedFile file) {
        try {
            Signature signature = signatureFor(key.getAlgorithm());
            signature.initSign(key);
            signature.update((byte) 0);
            return signature.sign();
        } catch (GeneralSecurityException unsupported) {
            throw file.unusable("Java cannot sign with this key; use a P-256, P-384 or RSA key");
        }
    }

    private static boolean verifies(PublicKey key, byte[] signed) {
        try {
            Signature signature = signatureFor(key.getAlgorithm());
            signature.initVerify(key);
            signature.update((byte) 0);
            return signature.verify(signed);
        } catch (GeneralSecurityException otherKind) {
            return false;
        }
    }

    private static Signature signatureFor(String kind) throws GeneralSecurityException {
        return Signature.getInstance(kind.equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
    }

    /** The certificate itself first, then each one's signer. */
    public List<X509Certificate> chain() {
        return chain;
    }

    public X509Certificate certificate() {
        return chain.get(0);
    }

    PrivateKey key() {
        return key;
    }

    /** The key managers that present this identity in a handshake. */
    public KeyManagerFactory keyManagers() {
        try {
            // The store never leaves memory. PKCS#12 would derive a key from the empty password in 10,000 rounds.
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry("own", key, new char[0], chain.toArray(X509Certificate[]::new));
            KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            managers.init(store, new char[0]);
            return managers;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("This JVM cannot create a key store for TLS", e);
        }
    }
}
