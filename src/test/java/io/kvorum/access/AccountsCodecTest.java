package io.kvorum.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.text.Sha256;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccountsCodecTest {
    private static final Account SHOP = new Account(
            "shop",
            Sha256.hex("t"),
            null,
            Rights.of(List.of("read:a \"b\"\n", "write:", "admin")),
            Instant.parse("2030-01-01T00:00:00Z"),
            false,
            "ann");

    @Test
    void reads_what_it_wrote() {
        Accounts accounts =
                Accounts.NONE.with(SHOP).with(new Account("till", null, "Till 1", Rights.NONE, null, true, null));

        assertThat(AccountsCodec.decode(AccountsCodec.encode(accounts)).all()).isEqualTo(accounts.all());
    }

    @Test
    void the_digest_goes_by_what_holds_and_not_by_who_wrote_it() {
        assertThat(Accounts.NONE.with(SHOP.revokedBy("ann")).digest())
                .isEqualTo(Accounts.NONE.with(SHOP.revokedBy("bob")).digest())
                .isNotEqualTo(Accounts.NONE.with(SHOP).digest());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    kvt_secret                                                        | line 1
    {"name":"a","sha256":"kvt_secret","rights":[]}                    | not the token
    {"name":"a","rights":[]}                                          | exactly one of
    {"name":"a","commonName":"a","rights":["Read:a"]}                 | case-sensitive
    {"name":"a","commonName":"a","rights":[],"expire":"kvt_secret"}   | an unknown field
    {"name":"a","commonName":"a","rights":[],"expires":"90d"}         | a timestamp
    {"name":"a","commonName":"a","rights":[],"revoked":"true"}        | true or false
    {"name":"a","commonName":"a","rights":[],"rights":["admin"]}      | duplicate field
    {"name":"a","commonName":"a","rights":[]},{"name":"b","commonName":"a","rights":[]} | same common name
    """)
    void says_what_is_wrong_and_quotes_no_value(String account, String why) {
        assertThatThrownBy(() -> AccountsCodec.decode("{\"accounts\":[" + account + "]}"))
                .hasMessageContaining(why)
                .hasMessageNotContaining("kvt_secret");
    }
}
