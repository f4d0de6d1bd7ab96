package io.kvorum.cli.format;

import static io.kvorum.cli.format.Imports.NO_FLAGS;
import static io.kvorum.cli.format.Imports.columns;
import static io.kvorum.cli.format.Imports.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cli.format.CsvOptions.Column;
import io.kvorum.cli.format.CsvOptions.Spaces;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables that can be read in two ways. */
class CsvItemsTest {
    private static final String PLAIN = "{\"key\":\"a\",\"value\":\"1\"}";
    private static final String EXPIRING = "{\"key\":\"a\",\"value\":\"1\",\"ttl\":\"5m\"}";

    private static ImportOptions spaces(Spaces spaces) {
        return Imports.csv(new CsvOptions(Map.of(), List.of(), spaces));
    }

    @ParameterizedTest
    @CsvSource({"TTL,TTL,ttl", "ttl,TTL,ttl", "Expires,EXPIRES,expires", "ContentType,CONTENT_TYPE,contentType"})
    void a_column_of_another_program_says_nothing_of_a_value_until_a_flag_does(
            String heading, Column column, String member) throws IOException {
        String table = "host," + heading + ",value\na,300,1\n";
        assertThatThrownBy(() -> read(table, columns(Map.of(Column.KEY, "host"))))
                .hasMessageContainingAll(column.flag + " " + heading, "--ignore-column " + heading);
        assertThat(read(table, columns(Map.of(Column.KEY, "host"), heading))).containsExactly(PLAIN);
        assertThat(read(table, columns(Map.of(Column.KEY, "host", column, heading))))
                .containsExactly("{\"key\":\"a\",\"value\":\"1\",\"" + member + "\":\"300\"}");
    }

    @Test
    void a_table_with_our_headings_in_any_case_needs_no_flag() throws IOException {
        assertThat(read("key,value,ttl,\na,1,5m,\n", NO_FLAGS)).containsExactly(EXPIRING);
        assertThat(read("Key,Value,TTL\na,1,5m\n", NO_FLAGS)).containsExactly(EXPIRING);
    }

    @Test
    void beside_an_unknown_column_a_ttl_is_read_with_a_warning() throws IOException {
        String table = "key,value,ttl,Remarks\na,1,5m,checked\n";
        assertThat(read(table, NO_FLAGS))
                .hasSize(3)
                .startsWith(EXPIRING)
                .anyMatch(line -> line.contains("as TTLs") && line.contains("--ignore-column ttl"));
        assertThat(read(table, columns(Map.of(), "Remarks"))).containsExactly(EXPIRING);
        assertThat(read(table, columns(Map.of(), "Remarks", "ttl"))).containsExactly(PLAIN);
    }

    @Test
    void a_total_gets_a_warning_only_in_the_last_row() throws IOException {
        assertThat(read("key,value\na,1\nTotal,1\n,\n", NO_FLAGS))
                .hasSize(3)
                .last()
                .asString()
                .startsWith("read the last row (line 3) as the key \"Total\"");
        assertThat(read("key,value\nTotal,1\ntotal/a,1\n", NO_FLAGS)).hasSize(2);
    }

    @Test
    void a_column_that_holds_the_values_does_not_end_them_too() throws IOException {
        assertThat(read("key,ttl\na,1\n", columns(Map.of(Column.VALUE, "ttl")))).containsExactly(PLAIN);
    }

    @Test
    void a_column_that_is_missing_or_there_twice_is_not_guessed() throws IOException {
        assertThatThrownBy(() -> read("key,value\n", columns(Map.of(Column.TTL, "life"))))
                .hasMessage("the header has no column \"life\" for --ttl-column");
        assertThatThrownBy(() -> read("key,Value,value\n", NO_FLAGS)).hasMessageContaining("2 columns named");
        assertThat(read("key,Value,value\na,0,1\n", columns(Map.of(Column.VALUE, "value"))))
                .hasSize(2)
                .startsWith(PLAIN);
        assertThat(read("key,value,valueBase64\na,1,Mg==\n", NO_FLAGS))
                .singleElement()
                .asString()
                .startsWith("2: key \"a\": the row has both");
    }

    @Test
    void spaces_that_the_header_does_not_explain_are_refused_until_a_flag_decides() throws IOException {
        String table = "key,value\na, 1\n a ,1\n\" a\",\" 1\"\n";
        String quoted = "{\"key\":\" a\",\"value\":\" 1\"}";
        String advice =
                " has unquoted leading or trailing spaces. Use \"--spaces trim\" to drop them, or \"--spaces keep\" to"
                        + " store them";
        assertThat(read(table, NO_FLAGS))
                .containsExactly("2: key \"a\": the value" + advice, "3: key \" a \": the key" + advice, quoted);
        assertThat(read(table, spaces(Spaces.TRIM))).containsExactly(PLAIN, PLAIN, quoted);
        assertThat(read(table, spaces(Spaces.KEEP)))
                .containsExactly("{\"key\":\"a\",\"value\":\" 1\"}", "{\"key\":\" a \",\"value\":\"1\"}", quoted);
    }

    @Test
    void a_header_with_spaces_after_its_commas_explains_those_of_the_rows() throws IOException {
        String table = "key, value\na, 1\nb, \" 2 \"\n";
        String quoted = "{\"key\":\"b\",\"value\":\" 2 \"}";
        assertThat(read(table, NO_FLAGS)).containsExactly(PLAIN, quoted);
        assertThat(read(table, spaces(Spaces.KEEP))).containsExactly("{\"key\":\"a\",\"value\":\" 1\"}", quoted);
    }

    @Test
    void columns_that_are_not_read_are_named_unless_a_flag_leaves_them_out() throws IOException {
        assertThat(read("id,key,value,created_at,,\n7,a,1,2030-01-01,x,\n", columns(Map.of(), "ID")))
                .hasSize(2)
                .startsWith(PLAIN)
                .last()
                .asString()
                .startsWith("ignored the columns \"created_at\" and number 5. Use --expires-column");
    }

    @ParameterizedTest
    @ValueSource(strings = {"expires_at", "Expiry Date", "validUntil", "VALID_TO", "pttl", "ttl_ms", "exp", "max-age"})
    void a_column_that_may_hold_an_expiry_is_refused_until_a_flag_decides(String heading) throws IOException {
        String table = "key,value," + heading + "\na,1,5m\n";
        assertThatThrownBy(() -> Imports.open(table, NO_FLAGS))
                .hasMessageContainingAll(heading, "--expires-column", "--ttl-column", "--ignore-column");
        assertThat(read(table, columns(Map.of(), heading))).containsExactly(PLAIN);
        assertThat(read(table, columns(Map.of(Column.TTL, heading)))).containsExactly(EXPIRING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bottles", "release", "export", "Expense", "valid_token", "settled"})
    void a_heading_that_only_contains_such_letters_stops_nothing(String heading) throws IOException {
        assertThat(read("key,value," + heading + "\na,1,x\n", NO_FLAGS)).startsWith(PLAIN);
    }
}
