package io.kvorum.tls;

import io.netty.handler.ssl.OpenSslPrivateKeyMethod;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Map;
import javax.net.ssl.SSLEngine;

/** Signs handshakes for BoringSSL, which would do it on the event loop. With RSA that takes up to several milliseconds. */
final class RsaSigner implements OpenSslPrivateKeyMethod {
    private static final Map<Integer, Integer> PKCS1_BITS =
            Map.of(SSL_SIGN_RSA_PKCS1_SHA256, 256, SSL_SIGN_RSA_PKCS1_SHA384, 384, SSL_SIGN_RSA_PKCS1_SHA512, 512);
    private static final Map<Integer, Integer> PSS_BITS = Map.of(
            SSL_SIGN_RSA_PSS_RSAE_SHA256, 256, SSL_SIGN_RSA_PSS_RSAE_SHA384, 384, SSL_SIGN_RSA_PSS_RSAE_SHA512, 512);

    private final PrivateKey key;

    RsaSigner(PrivateKey key) {
        this.key = key;
    }

    @Override
    public byte[] sign(SSLEngine engine, int scheme, byte[] input) throws GeneralSecurityException {
        Signature signature = signatureOf(scheme);
        signature.initSign(key);
        signature.update(input);
        return signature.sign();
    }

    private static Signature signatureOf(int scheme) throws GeneralSecurityException {
        if (PKCS1_BITS.containsKey(scheme)) {
            return Signature.getInstance("SHA" + PKCS1_BITS.get(scheme) + "withRSA");
        }
        Integer bits = PSS_BITS.get(scheme);
        if (bits == null) {
            throw new SignatureException("the client does not accept SHA-2 signatures");
        }
        String hash = "SHA-" + bits;
        Signature signature = Signature.getInstance("RSASSA-PSS");
        signature.setParameter(new PSSParameterSpec(
                hash, "MGF1", new MGF1ParameterSpec(hash), bits / Byte.SIZE, PSSParameterSpec.TRAILER_FIELD_BC));
        return signature;
    }

    @Override
    public byte[] decrypt(SSLEngine engine, byte[] input) {
        throw new UnsupportedOperationException("RSA decryption is not supported; use a forward-secret cipher suite");
    }
}
