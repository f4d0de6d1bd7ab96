package io.kvorum.cli.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cli.format.CsvOptions.Column;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that people bring, and what is understood of them. */
class FormatsTest {
    /** What every spelling of the same two keys becomes. */
    private static final List<String> TWO =
            List.of("{\"key\":\"a\",\"value\":\"1\"}", "{\"key\":\"b\",\"value\":\"zwölf, 🙂\"}");

    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");

    private static ImportOptions encoded(Charset encoding) {
        return new ImportOptions(encoding, null, CsvOptions.NONE, false, false, null);
    }

    private static List<String> read(byte[] file) throws IOException {
        return Imports.read(file, Imports.NO_FLAGS);
    }

    private static List<String> read(String file) throws IOException {
        return read(file.getBytes(UTF_8));
    }

    private static List<String> read(String file, FileFormat format) throws IOException {
        return Imports.read(file, new ImportOptions(null, format, CsvOptions.NONE, false, false, null));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // Lines, as an export has them.
                "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"b\",\"value\":\"zwölf, 🙂\"}\n",
                "{\"key\":\"a\",\"value\":\"1\"}\r\n\r\n{\"value\":\"zwölf, 🙂\",\"key\":\"b\"}",
                "\n {\"key\":\"a\",\"timestamp\":\"1.0\",\"bytes\":1,\"value\":\"1\"} \n{ \"key\": \"b\", \"value\": \"zwölf, 🙂\"}",
                // An object, however it is laid out.
                "{\"a\":\"1\",\"b\":\"zwölf, 🙂\"}",
                "{\n  \"a\": \"1\",\n  \"b\": \"zwölf, 🙂\"\n}\n",
                // An array, and objects over several lines, as jq prints them.
                "[{\"key\":\"a\",\"value\":\"1\"},{\"key\":\"b\",\"value\":\"zwölf, 🙂\"}]",
                "{\n  \"key\": \"a\",\n  \"value\": \"1\"\n}\n{\n  \"key\": \"b\",\n  \"value\": \"zwölf, 🙂\"\n}\n",
                // etcdctl get --prefix "" -w json
                "{\"header\":{\"cluster_id\":14841639068965178418,\"revision\":3},\"kvs\":["
                        + "{\"key\":\"YQ==\",\"create_revision\":2,\"mod_revision\":2,\"version\":1,\"value\":\"MQ==\"},"
                        + "{\"key\":\"Yg==\",\"create_revision\":3,\"version\":1,\"value\":\"enfDtmxmLCDwn5mC\"}],\"count\":2}\n",
                // consul kv export
                """
                [
                \t{
                \t\t"key": "a",
                \t\t"flags": 0,
                \t\t"value": "MQ=="
                \t},
                \t{"key": "b", "flags": 0, "value": "enfDtmxmLCDwn5mC"}
                ]
                """,
                // kvorum list --values -o json
                """
                {"keys":[
                {"key":"a","timestamp":"1.0","bytes":1,"value":"1"},
                {"key":"b","timestamp":"1.0","bytes":12,"value":"zwölf, 🙂"}
                ]}
                """,
                // Tables that were typed.
                "key, value\na, 1\nb, \"zwölf, 🙂\"\n",
                "value     | key\n1         | a\nzwölf, 🙂 | b\n",
                // Tables of spreadsheets.
                "key,value\na,1\nb,\"zwölf, 🙂\"\n",
                "Key;Value\r\na;1\r\nb;zwölf, 🙂\r\n;\r\n",
                "key\tvalue\ra\t1\rb\tzwölf, 🙂",
                "Our keys;;\n\n;;\nno;VALUE;KEY;\n1;1;a;\n2;\"zwölf, 🙂\";b;\n",
                "sep=;\nkey;value\n\"a\"; \"1\"\nb;zwölf, 🙂\n",
            })
    void every_form_of_the_same_keys_means_the_same(String file) throws IOException {
        List<String> expected = read(file);
        assertThat(expected)
                .filteredOn(line -> !line.startsWith("ignored the column \"no\""))
                .isEqualTo(TWO);
        assertThat(read(("\uFEFF" + file).getBytes(UTF_8)))
                .as("UTF-8 with a mark")
                .isEqualTo(expected);
        assertThat(read(("\uFEFF" + file).getBytes(UTF_16LE))).as("UTF-16").isEqualTo(expected);
        assertThat(read(("\uFEFF" + file).getBytes(UTF_16BE))).as("UTF-16BE").isEqualTo(expected);
        assertThat(read(file.replaceAll("\r?\n", "\r\n"))).as("CRLF").isEqualTo(expected);
        assertThatThrownBy(() -> read(file.getBytes(UTF_16LE))).hasMessageContaining("--encoding");
        assertThat(Imports.read(file.getBytes(UTF_16LE), encoded(UTF_16LE)))
                .as("UTF-16 without a mark")
                .isEqualTo(expected);
        assertThatThrownBy(() -> read((file + " ö\n").getBytes(WINDOWS_1252)))
                .hasMessageContainingAll("UTF-8", "--encoding");
        ByteArrayOutputStream zipped = new ByteArrayOutputStream();
        try (GZIPOutputStream zip = new GZIPOutputStream(zipped)) {
            zip.write(file.getBytes(UTF_8));
        }
        assertThat(read(zipped.toByteArray())).as("gzip").isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'key,value\n' | 'k,%s\n'",
                "'key,value\r\n' | 'k,%s\r\n'",
                "'key,value\r' | 'k,%s\r'",
                "'\n' | '{\"key\":\"k\",\"value\":\"%s\"}\n'",
                "'[\n' | '{\"key\":\"k\",\"value\":\"%s\"},\n'",
                "'{\n' | '\"k\":\"%s\",\n'"
            })
    void an_invalid_byte_is_named_by_its_line(String header, String row) {
        // The emoji ends with the character that marks invalid bytes, and U+FFFD is valid text too.
        String valid = row.formatted("Zürich \uD83C\uDFFF \uFFFD");
        for (int rows : new int[] {1, 5_000}) {
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            file.writeBytes((header + valid.repeat(rows)).getBytes(UTF_8));
            file.writeBytes(row.formatted("Besançon").getBytes(WINDOWS_1252));
            file.writeBytes(valid.getBytes(UTF_8));

            assertThatThrownBy(() -> read(file.toByteArray()))
                    .hasMessageStartingWith("line " + (rows + 2) + " is not valid UTF-8");
        }
    }

    @Test
    void a_byte_that_the_named_encoding_lacks_is_named_by_its_line() {
        byte[] file = "key,value\na,1\nb,\u0081\n".getBytes(StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> Imports.read(file, encoded(WINDOWS_1252)))
                .hasMessageStartingWith("line 3 is not valid windows-1252");
    }

    @Test
    void json_stays_as_it_was_written() throws IOException {
        String documents = "{\"key\":\"d\",\"value\":{\"z\": 1.10, \"a\":[1e400,null,12345678901234567890]}}\n"
                + "{\"key\":\"n\",\"value\":-0.0}\n{\"key\":\"t\",\"value\":\"\\u00e9\\/\"}";
        assertThat(read(documents))
                .containsExactly(
                        "{\"key\":\"d\",\"value\":{\"z\": 1.10, \"a\":[1e400,null,12345678901234567890]}}",
                        "{\"key\":\"n\",\"value\":-0.0}",
                        "{\"key\":\"t\",\"value\":\"\\u00e9\\/\"}");
        assertThat(read("{\"d\": {\"z\": 1.10,\n \"a\": [true, 12345678901234567890]}, \"n\": null}"))
                .containsExactly(
                        "{\"key\":\"d\",\"value\":{\"z\":1.10,\"a\":[true,12345678901234567890]}}",
                        "{\"key\":\"n\",\"value\":null}");
    }

    @Test
    void an_object_of_keys_keeps_its_numbers_and_hides_no_half_character() throws IOException {
        assertThat(read("{\"n\":[-0.0,1e2,1e99999999999],\"t\":\"a\\udc00\"}"))
                .containsExactly(
                        "{\"key\":\"n\",\"value\":[-0.0,1e2,1e99999999999]}", "{\"key\":\"t\",\"value\":\"a\\udc00\"}");
    }

    @Test
    void an_object_of_keys_may_have_the_words_of_other_forms() throws IOException {
        assertThat(read("{\"header\":\"Welcome\",\"count\":3}"))
                .containsExactly("{\"key\":\"header\",\"value\":\"Welcome\"}", "{\"key\":\"count\",\"value\":3}");
        assertThat(read("{\"header\":{\"cluster_id\":1,\"revision\":1}}"))
                .as("an etcd without keys")
                .isEmpty();
        assertThat(read("{\"a\":1,\"key\":2,\"z\":\"" + "long".repeat(50_000) + "\"}"))
                .hasSize(3);
        String words = IntStream.range(0, 20).mapToObj("\"w%d\":0,"::formatted).collect(Collectors.joining());
        assertThat(read("{" + words + "\"key\":1,\"value\":2}")).hasSize(22);
        assertThat(read("{\"keys\":[\"a\"],\"next\":\"b\"}")).hasSize(2);
        assertThat(read("{\"key\":\"secret\",\"host\":\"db\"}")).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"a\":0,\"key\":\"k\",\"value\":2}",
                "{\"Key\":\"k\",\"Value\":2}",
                "{\"key\":\"k\",\"val\":2}",
                "{\"key\":\"k\"}",
                "{\"key\":\"k\",\"flags\":0,\"value\":\"MQ==\"}",
                "{\"keys\":[{\"key\":\"k\",\"value\":2}]}",
                "{\"kvs\":[{\"key\":\"aw==\",\"value\":\"MQ==\"}]}",
                "{\"header\":{\"cluster_id\":1},\"members\":[]}"
            })
    void an_object_that_can_be_read_in_two_ways_is_refused_until_the_format_is_named(String file) throws IOException {
        assertThatThrownBy(() -> read(file))
                .hasMessageEndingWith(" or --format object to import each top-level field as a key");
        assertThat(read(file, FileFormat.OBJECT)).isNotEmpty().allMatch(put -> put.startsWith("{\"key\":"));
    }

    @Test
    void a_format_that_is_named_is_taken_or_refused_and_never_exchanged() throws IOException {
        assertThat(read("{\"keys\":[{\"key\":\"a\",\"value\":\"1\"}]}", FileFormat.LIST))
                .containsExactly(TWO.get(0));
        assertThat(read("[{\"key\":\"a\",\"value\":\"MQ==\"}]", FileFormat.CONSUL))
                .containsExactly(TWO.get(0));
        assertThat(read("[draft]\nkey,value\na,1\n", FileFormat.CSV)).containsExactly(TWO.get(0));
        assertThat(read("{\"a\":\"1\"}\n{\"b\":\"zwölf, 🙂\"}", FileFormat.OBJECT))
                .isEqualTo(TWO);
        assertThat(read("[{\"a\":1}]", FileFormat.OBJECT))
                .singleElement()
                .asString()
                .contains("expected a JSON object");
        assertThatThrownBy(() -> read("{\"a\":1}", FileFormat.ETCD)).hasMessageContaining("top-level \"kvs\" field");
        assertThatThrownBy(() -> read("key,value\n", FileFormat.LIST)).hasMessageContaining("--format list");
        assertThatThrownBy(() -> Imports.read("{\"id\":1}", Imports.columns(Map.of(Column.KEY, "id"))))
                .hasMessageContaining("--format csv");
    }

    @ParameterizedTest
    @ValueSource(ints = {65_512, 65_513, 70_000, 1_100_000})
    void the_length_of_the_first_line_does_not_change_the_format(int length) throws IOException {
        String value = "\"" + "x".repeat(length) + "\"";
        assertThat(read("{\"value\":" + value + ",\"key\":\"long\"}\n" + TWO.get(0)))
                .containsExactly("{\"key\":\"long\",\"value\":" + value + "}", TWO.get(0));
        assertThat(read("{\"value\":" + value + ",\"key\":\"long\"}")).hasSize(1);
        assertThat(read("{\"id\":1,\"text\":" + value + "}\n{\"id\":2}"))
                .containsExactly("1: missing field \"key\"", "2: missing field \"key\"");
    }

    @Test
    @Tag("medium")
    void a_first_line_whose_end_is_out_of_sight_is_not_misread_in_silence() throws IOException {
        String value = "\"" + "x".repeat(17 << 20) + "\"";
        assertThatThrownBy(() -> read("{\"value\":" + value + ",\"key\":\"long\"}\n"))
                .hasMessageContaining("--format records");
        assertThat(read("{\"id\":1" + " ".repeat(17 << 20) + "}\n{\"id\":2}"))
                .last()
                .asString()
                .startsWith("2: unexpected second JSON object");
    }

    @Test
    void bytes_types_and_ends_come_along() throws IOException {
        String line =
                "{\"key\":\"p\",\"valueBase64\":\"/9g=\",\"contentType\":\"image/png\",\"expires\":\"2026-12-24T20:15:30.123Z\"}";
        assertThat(read(line)).containsExactly(line);
        assertThat(
                        read(
                                "key,value,valueBase64,contentType,expires\np,,/9g=,image/png,2026-12-24T20:15:30.123Z\nt,x,,,\n"))
                .containsExactly(line, "{\"key\":\"t\",\"value\":\"x\"}");
        assertThat(read("{\"header\":{},\"kvs\":[{\"key\":\"cA==\",\"value\":\"/9g=\"},{\"key\":\"ZQ==\"}]}"))
                .containsExactly("{\"key\":\"p\",\"valueBase64\":\"/9g=\"}", "{\"key\":\"e\",\"value\":\"\"}");
    }

    @Test
    void each_sibling_is_written_and_the_latest_last() throws IOException {
        assertThat(read("{\"key\":\"cart\",\"siblings\":["
                        + "{\"value\":\"late\",\"timestamp\":\"1795387444502.00000\",\"dot\":{\"actor\":\"n\",\"counter\":3}},"
                        + "{\"tombstone\":true,\"timestamp\":\"1795387444510.00000\"},"
                        + "{\"value\":\"early\",\"timestamp\":\"1795387444489.00000\"}]}"))
                .containsExactly("{\"key\":\"cart\",\"value\":\"early\"}", "{\"key\":\"cart\",\"value\":\"late\"}");
    }

    @Test
    void a_line_that_cannot_be_taken_is_named_and_the_others_are_read() throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        file.writeBytes("{\"key\":\"a\",\"value\":}\n".getBytes(UTF_8));
        file.writeBytes("{\"key\":\"b\",\"value\":1}\n\n".getBytes(UTF_8));
        file.writeBytes("{\"key\":\"ü\",\"valueBase64\":\"\",\"x\":1}\n".getBytes(UTF_8));
        file.writeBytes("[1]\n{\"key\":5,\"value\":1}\n{\"value\":1}\n{\"key\":\"c\"}\n".getBytes(UTF_8));
        file.writeBytes(
                "{\"key\":\"d\",\"value\":1,\"tll\":\"5s\"}\n{\"key\":\"d\",\"key\":\"e\"}\n{} {}\n".getBytes(UTF_8));
        file.writeBytes("{\"key\":\"z\",\"value\":2".getBytes(UTF_8));
        List<String> found = read(file.toByteArray());
        assertThat(found).hasSize(11);
        assertThat(found.get(0)).startsWith("1: key \"a\": invalid JSON at column 20");
        assertThat(found.get(1)).isEqualTo("{\"key\":\"b\",\"value\":1}");
        assertThat(found.get(2)).isEqualTo("4: key \"ü\": unknown field \"x\"");
        assertThat(found.subList(3, 10))
                .containsExactly(
                        "5: expected a JSON object",
                        "6: field \"key\" must be a string",
                        "7: missing field \"key\"",
                        "8: key \"c\": missing field \"value\" or \"valueBase64\"",
                        "9: key \"d\": unknown field \"tll\"",
                        "10: key \"d\": duplicate field \"key\"",
                        "11: unexpected text after the JSON object");
        assertThat(found.get(10)).startsWith("12: key \"z\": invalid JSON");
    }

    @Test
    void a_single_line_that_is_broken_is_not_taken_for_an_object_of_keys() throws IOException {
        assertThat(read("{\"key\":\"n\",\"value\":NaN}"))
                .containsExactly("1: key \"n\": invalid JSON at column 23: Non-standard token 'NaN'");
        assertThat(read("{\"key\":\"n\",\"val")).hasSize(1).first().asString().startsWith("1: key \"n\": invalid JSON");
    }

    @Test
    void records_of_another_kind_are_not_taken_for_keys() throws IOException {
        assertThat(read("{\"id\":1,\"name\":\"x\"}\n{\"id\":2,\"name\":\"y\"}\n"))
                .containsExactly("1: missing field \"key\"", "2: missing field \"key\"");
        assertThat(read("[{\"key\":\"a\",\"id\":0,\"value\":\"YmFy\"}, 7, [8]]"))
                .containsExactly(
                        "1: key \"a\": unknown field \"id\"", "1: expected a JSON object", "1: expected a JSON object");
    }

    @Test
    void after_a_mistake_inside_of_one_json_text_nothing_is_guessed() throws IOException {
        List<String> found = read("{\n\"a\": 1,\n\"b\" 2,\n\"c\": 3}");
        assertThat(found).hasSize(2);
        assertThat(found.get(0)).isEqualTo("{\"key\":\"a\",\"value\":1}");
        assertThat(found.get(1)).startsWith("3: invalid JSON").endsWith("The rest of the file was not read");
    }

    @Test
    void a_row_that_does_not_fit_its_header_is_named() throws IOException {
        assertThat(read("key,value\na,1,5\nb\nc,3\n"))
                .containsExactly(
                        "2: key \"a\": the row has 3 cells but the header has 2. Quote any value that contains a comma",
                        "3: key \"b\": the row ends before the value column",
                        "{\"key\":\"c\",\"value\":\"3\"}");
        List<String> open = read("key,value\na,1\nb,\"2\nc,3\n");
        assertThat(open).hasSize(2);
        assertThat(open.get(1)).startsWith("3: unclosed or misplaced quote");
    }

    @Test
    void a_table_in_latin_1_is_taken_when_its_encoding_is_named() throws IOException {
        byte[] file = "key;value\na;1\nb;zwölf\n".getBytes(ISO_8859_1);
        assertThatThrownBy(() -> read(file)).hasMessageContainingAll("UTF-8", "windows-1252");
        assertThat(Imports.read(file, encoded(WINDOWS_1252)))
                .containsExactly("{\"key\":\"a\",\"value\":\"1\"}", "{\"key\":\"b\",\"value\":\"zwölf\"}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"key,value\na,%s\nb,ö\n", "{\"a\":\"%s\",\"b\":\"ö\"}", "{\"key\":\"a\",\"value\":1}\n%s\nö\n"})
    void a_late_byte_that_is_not_utf_8_stops_the_import(String pattern) {
        byte[] file = pattern.formatted("x".repeat(200_000)).getBytes(WINDOWS_1252);
        assertThatThrownBy(() -> read(file)).isInstanceOf(IOException.class).hasMessageContaining("not valid UTF-8");
    }

    @Test
    void columns_may_have_other_names() throws IOException {
        assertThat(Imports.read(
                        "Größe;Name\n1;a\n", Imports.columns(Map.of(Column.KEY, "name", Column.VALUE, "größe"))))
                .containsExactly("{\"key\":\"a\",\"value\":\"1\"}");
    }

    @Test
    void what_is_no_table_of_keys_is_refused_as_a_whole() {
        assertThatThrownBy(() -> read("a,1\nb,2\n"))
                .hasMessageContaining("a CSV file with the columns \"key\" and \"value\"")
                .hasMessageContaining("--key-column");
        assertThatThrownBy(() -> read(new byte[] {'P', 'K', 3, 4, 0, 0}))
                .hasMessageContaining("spreadsheet or an" + " archive");
        assertThatThrownBy(() -> read("{\"kvorumBackup\":1,\"created\":\"\"}\n"))
                .hasMessageContaining("kvorum restore");
    }

    @Test
    void an_empty_file_holds_nothing() throws IOException {
        assertThat(read("")).isEmpty();
        assertThat(read("\n \n")).isEmpty();
    }

    @Test
    void a_value_may_be_longer_than_what_is_looked_at_first() throws IOException {
        String value = "x".repeat(200_000) + "\uD83D\uDE42".repeat(50_000);
        String line = "{\"key\":\"long\",\"value\":\"" + value + "\"}";
        assertThat(read(line + "\n" + line)).containsExactly(line, line);
        assertThat(read(("\uFEFF" + line).getBytes(UTF_16LE))).containsExactly(line);
        assertThat(read("{\"long\":\"" + value + "\"}")).containsExactly(line);
        assertThat(read("key,value\nlong,\"" + value + "\"\n")).containsExactly(line);
    }
}
