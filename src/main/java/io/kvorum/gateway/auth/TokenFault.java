package io.kvorum.gateway.auth;

import io.kvorum.failure.KvorumException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Why a bearer token was refused. The problem document says it in the member {@value #MEMBER}. */
public enum TokenFault {
    /** Unknown, forged, for somebody else, or of an account that has ended. */
    INVALID,
    /** A JWT that would do but for its {@code exp}. */
    EXPIRED,
    /** A JWT that would do but for its {@code nbf}. */
    NOT_YET_VALID;

    private static final String MEMBER = "tokenFault";

    /** Whether the request was refused for its token, and not for the lack of one. */
    public static boolean isCauseOf(KvorumException refusal) {
        return refusal.facts().containsKey(MEMBER);
    }

    /** Whether the token is the provider's own and only its time is wrong: its sender has guessed nothing. */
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
