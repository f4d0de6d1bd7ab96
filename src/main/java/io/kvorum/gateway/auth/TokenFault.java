package io.kvorum.gateway.auth;

import io.kvorum.failure.KvorumException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** The reason why a bearer token was refused, which the problem document gives in the field {@value #MEMBER}. */
public enum TokenFault {
    /** The token is unknown, forged or meant for another service, or its account is revoked or expired. */
    INVALID,
    /** A JWT that is valid except for its {@code exp}. */
    EXPIRED,
    /** A JWT that is valid except for its {@code nbf}. */
    NOT_YET_VALID;

    private static final String MEMBER = "tokenFault";

    /** Whether the request was refused for its token, and not for the lack of one. */
    public static boolean isCauseOf(KvorumException refusal) {
        return refusal.facts().containsKey(MEMBER);
    }

    /** Whether the token is genuine and only outside its validity period, in which case its sender was not guessing. */
    static boolean isOnlyUntimely(KvorumException refusal) {
        return isCauseOf(refusal) && !INVALID.word().equals(refusal.facts().get(MEMBER));
    }

    KvorumException refusal(Need need, String why) {
        KvorumException plain = need.unauthenticated(why);
        Map<String, Object> facts = new HashMap<>(plain.facts());
        facts.put(MEMBER, word());
        return new KvorumException(plain.code(), plain.getMessage(), facts);
    }

    private String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
