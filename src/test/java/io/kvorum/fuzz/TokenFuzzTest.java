package io.kvorum.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvorum.fuzz.Input.Origin;
import io.kvorum.json.fast.Checksum;
import io.kvorum.version.ContextToken;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.RandomRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Context tokens, which clients hand back. */
@Tag("medium")
class TokenFuzzTest {
    private static final String KEY = "hello";
    /** Format, mark of the key and timestamp. */
    private static final int HEAD_LENGTH = 13;

    @Test
    void a_context_token_means_what_it_meant_when_it_was_handed_out() throws InterruptedException {
        long seed = Fuzz.seed();
        Fuzz.run(seed, new Token(seed));
    }

    private static final class Token implements Target<Input, ContextToken> {
        /** What tokens are the base64 of. */
        private final List<byte[]> contents = new ArrayList<>();

        private final List<byte[]> tokens = new ArrayList<>();
        private final Draft draft = new Draft();

        Token(long seed) {
            Random random = new Random(seed);
            for (int i = 0; i < 100; i++) {
                String token = ContextToken.of(RandomRecords.versioned(random)).encode(KEY);
                tokens.add(token.getBytes(ISO_8859_1));
                contents.add(Base64.getUrlDecoder().decode(token));
            }
        }

        /** What is in the token is changed, and mostly sealed again; or the token itself is changed; or nothing. */
        @Override
        public Input input(Dice dice) {
            if (dice.oneIn(16)) {
                return new Input(dice.of(tokens), Origin.GOOD);
            }
            if (dice.oneIn(4)) {
                draft.set(dice.of(tokens));
                ByteChanges.change(draft, dice, tokens);
                return new Input(draft.toBytes(), Origin.CHANGED);
            }
            byte[] good = dice.of(contents);
            boolean sealed = !dice.oneIn(4);
            draft.set(good, 0, sealed ? good.length - Integer.BYTES : good.length);
            for (int i = dice.length(4); i >= 0; i--) {
                ByteChanges.change(draft, dice, contents);
            }
            return sealed
                    ? new Input(encoded(seal(draft.toBytes())), Origin.SEALED)
                    : new Input(encoded(draft.toBytes()), Origin.CHANGED);
        }

        private static byte[] seal(byte[] open) {
            return ByteBuffer.allocate(open.length + Integer.BYTES)
                    .put(open)
                    .putInt(Checksum.of(open, 0, open.length))
                    .array();
        }

        private static byte[] encoded(byte[] content) {
            return Base64.getUrlEncoder().withoutPadding().encode(content);
        }

        @Override
        public List<Input> hostile() {
            byte[] endless = new byte[1 << 20];
            Arrays.fill(endless, (byte) 'A');
            // Ever the same actor, which shows only when all of them are read.
            ByteBuffer actors = ByteBuffer.allocate(HEAD_LENGTH + 50_000 * 13).put(contents.get(0), 0, HEAD_LENGTH);
            while (actors.hasRemaining()) {
                actors.putInt(1).put((byte) 'a').putLong(1);
            }
            return List.of(new Input(endless, Origin.CHANGED), new Input(encoded(seal(actors.array())), Origin.SEALED));
        }

        @Override
        public ContextToken parse(Input input) throws MalformedRecordException {
            return ContextToken.decode(KEY, new String(input.bytes(), ISO_8859_1));
        }

        @Override
        public boolean isRefusal(Exception thrown) {
            return thrown instanceof MalformedRecordException;
        }

        @Override
        public void accepted(Input input, ContextToken token) throws MalformedRecordException {
            Verify.equal(ContextToken.decode(KEY, token.encode(KEY)), token);
            byte[] content = Base64.getUrlDecoder().decode(input.bytes());
            Verify.that(
                    input.origin() == Origin.SEALED || Verify.holds(contents, content),
                    "its checksum is that of other bytes");
            try {
                ContextToken.decode(KEY + "2", new String(input.bytes(), ISO_8859_1));
                throw new AssertionError("another key takes it too");
            } catch (MalformedRecordException expected) {
                Verify.that(expected.getMessage().contains("another key"), "another key refuses it for another reason");
            }
        }

        @Override
        public void refused(Input input, Exception refusal) {
            Verify.that(input.origin() != Origin.GOOD, "it is good");
        }

        @Override
        public byte[] bytes(Input input) {
            return input.bytes();
        }

        @Override
        public long allowance(int length) {
            return 64 * 1024 + 40L * length;
        }
    }
}
