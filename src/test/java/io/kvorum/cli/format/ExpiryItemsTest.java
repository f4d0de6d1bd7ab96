package io.kvorum.cli.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.RawJson;
import io.kvorum.version.ExpiryText;
import java.io.IOException;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExpiryItemsTest {
    private static Items table(String column, String cell, ZoneId zone, ExpiryItems.TtlUnit unit) throws IOException {
        return new ExpiryItems(Imports.open("key;value;" + column + "\na;1;" + cell, Imports.NO_FLAGS), zone, unit);
    }

    private static String put(Items items) throws IOException {
        return ((Item.Entry) items.next()).puts().get(0);
    }

    @ParameterizedTest
    @CsvSource({
        "2030-12-24T20:15:30.123Z, 2030-12-24T20:15:30.123Z",
        "2030-12-24 20:15:30.123456+00, 2030-12-24T20:15:30.123Z",
        "2030-12-24 20:15:30.1234567 +05:30, 2030-12-24T14:45:30.123Z",
        "2030-12-24 20:15:30 -0800 PST, 2030-12-25T04:15:30.000Z",
        "2030-12-24 20:15:30 UTC, 2030-12-24T20:15:30.000Z",
        "2030-12-24 20:15:30 Asia/Tokyo, 2030-12-24T11:15:30.000Z",
        "2030-12-24 20:15, 2030-12-24T19:15:00.000Z",
        "2030-12-24, 2030-12-23T23:00:00.000Z",
        "2030-10-27 02:30:00, 2030-10-27T01:30:00.000Z",
        "9999-12-31 23:59:59-05, 9999-12-31T23:59:59.999Z",
        "1893456000, 2030-01-01T00:00:00.000Z",
        "1893456000.5, 2030-01-01T00:00:00.500Z",
        "1893456000123, 2030-01-01T00:00:00.123Z",
        "1893456000123456, 2030-01-01T00:00:00.123Z",
        "-2, 1970-01-01T00:00:00.000Z"
    })
    void a_time_is_read_as_databases_write_it(String cell, String expected) throws IOException {
        assertThat(RawJson.textOfMember(put(table("expires", cell, ZoneId.of("Europe/Berlin"), null)), "expires"))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "300,,300000",
        "300,MS,300",
        "3.600E+03,,3600000",
        "1e5,MS,100000",
        "5m,MS,300000",
        "01:30:00.5,,5400500",
        "2 days,,172800000",
        "1 day 00:00:01,,86401000"
    })
    void a_ttl_reaches_the_node_in_a_form_that_it_reads(String cell, ExpiryItems.TtlUnit unit, long millis)
            throws IOException {
        String ttl = RawJson.textOfMember(put(table("ttl", cell, null, unit)), "ttl");
        assertThat(ExpiryText.ttl("ttl", ttl).millis()).isEqualTo(millis);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "NULL", "\\N", "infinity", "0000-00-00 00:00:00"})
    void a_word_for_no_expiry_lets_the_value_last(String cell) throws IOException {
        for (String column : List.of("ttl", "expires")) {
            assertThat(put(table(column, cell, null, null))).isEqualTo("{\"key\":\"a\",\"value\":\"1\"}");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "2030-12-24 20:15:30, --time-zone",
        "3600, --ttl-column",
        "0, is invalid",
        "01/02/2030, is invalid",
        "20301224201530, is invalid",
        "2030-02-30 00:00:00Z, is invalid",
        "2030-12-24 20:15:30 CST, is invalid",
        "0001-01-01T00:00:00Z, 1970 or later"
    })
    void an_unclear_time_is_refused(String cell, String advice) throws IOException {
        assertThat(((Item.Refused) table("expires", cell, null, null).next()).reason())
                .contains(cell, advice);
    }

    @Test
    void a_point_that_may_separate_thousands_gets_a_warning() throws IOException {
        Items items = table("ttl", "3.600", null, null);
        assertThat(put(items)).contains("3.600");
        assertThat(items.warnings()).singleElement().asString().contains("thousands");
    }

    @Test
    void records_are_read_like_tables_and_their_values_stay_as_they_are() throws IOException {
        String start = "{\"key\":\"a\",\"value\":{\"ttl\": -1.10}";
        Items items = new ExpiryItems(
                Imports.open(
                        start + ",\"ttl\":-1,\"expires\":null}\n" + start + ",\"ttl\":1893456000}\n", Imports.NO_FLAGS),
                null,
                null);
        assertThat(put(items)).isEqualTo(start + "}");
        assertThat(items.warnings()).isEmpty();
        assertThat(put(items)).isEqualTo(start + ",\"ttl\":\"1893456000\"}");
        assertThat(items.warnings()).singleElement().asString().contains("Unix times");
    }
}
