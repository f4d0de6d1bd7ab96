package io.kvorum.json;

import static io.kvorum.json.TypedJson.MAPPER;
import static io.kvorum.json.TypedJson.json;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ThreeWayMergeTest {
    private int roundTrips;

    record Item(String name, int count) implements Comparable<Item> {
        @Override
        public int compareTo(Item other) {
            return name.compareTo(other.name);
        }
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Order(Item item, String note) {}

    record Cart(List<Item> items) {}

    record Shelf(NavigableSet<Item> items) {}

    private <T> String updated(String stored, Class<T> type, UnaryOperator<T> change) throws IOException {
        T argument = MAPPER.readValue(json(stored), type);
        String base = MAPPER.writeValueAsString(argument);
        String changed = MAPPER.writeValueAsString(change.apply(argument));
        RoundTrip counted = json -> {
            roundTrips++;
            return TypedJson.roundTrip(type).apply(json);
        };
        return ThreeWayMerge.merge(json(stored), base, changed, counted).replace('"', '\'');
    }

    private <T> String edited(String stored, Class<T> type, Consumer<T> edit) throws IOException {
        return updated(stored, type, value -> {
            edit.accept(value);
            return value;
        });
    }

    @Test
    void a_document_that_its_type_knows_wholly_needs_no_further_conversion() throws IOException {
        assertThat(updated("{'name':'a','count':1}", Item.class, old -> new Item("b", 1)))
                .isEqualTo("{'name':'b','count':1}");
        assertThat(roundTrips).isZero();
    }

    @Test
    void unknown_members_and_exact_numbers_stay_at_every_level() throws IOException {
        String stored = "{ 'é\\n' : [1, {}] , 'item': {'count': 2.5 , 'name': 'a\\'', 'x': 1e400}, 'note': 'n' }";
        assertThat(updated(stored, Order.class, old -> old)).isEqualTo(stored);
        assertThat(updated(stored, Order.class, old -> new Order(new Item("b", 2), null)))
                .isEqualTo("{'é\\n':[1, {}],'item':{'count':2.5,'name':'b','x':1e400}}");
    }

    @Test
    void a_missing_member_is_written_only_when_it_changes() throws IOException {
        assertThat(updated("{'x':1}", Item.class, old -> new Item("a", 0))).isEqualTo("{'x':1,'name':'a'}");
    }

    @Test
    void items_keep_their_members_when_others_come_or_go_and_a_replaced_one_inherits_none() throws IOException {
        String stored = "{'items':[{'name':'a','x':1},{'name':'b','x':2},{'name':'a','x':3}]}";
        assertThat(edited(stored, Cart.class, cart -> cart.items().remove(0)))
                .isEqualTo("{'items':[{'name':'b','x':2},{'name':'a','x':3}]}");
        assertThat(edited(stored, Cart.class, cart -> cart.items().set(1, new Item("a", 0))))
                .isEqualTo("{'items':[{'name':'a','x':1},{'name':'a','count':0},{'name':'a','x':3}]}");
    }

    @Test
    void the_items_of_a_set_are_not_confused_by_its_order() throws IOException {
        String stored = "{'items':[{'name':'c','x':1},{'name':'a','x':2},{'name':'b','x':3}]}";
        assertThat(edited(stored, Shelf.class, shelf -> shelf.items().pollFirst()))
                .isEqualTo("{'items':[{'name':'b','x':3},{'name':'c','x':1}]}");
    }

    @Test
    void a_set_whose_items_cannot_be_paired_is_written_as_given() throws IOException {
        String stored = "{'items':[{'name':'\\u0062'},{'name':'\\u0061'}],'x':1}";
        assertThat(edited(stored, Shelf.class, shelf -> shelf.items().pollFirst()))
                .isEqualTo("{'items':[{'name':'b','count':0}],'x':1}");
    }

    @Test
    void a_changed_item_of_a_tree_keeps_the_digits_of_its_other_numbers() throws IOException {
        String stored = "{'a':[{'price':19.90,'rates':[0.12345678901234567890],'n':1.50}]}";
        assertThat(edited(stored, ObjectNode.class, tree -> ((ObjectNode) tree.at("/a/0")).put("n", 2)))
                .isEqualTo(stored.replace("1.50", "2"));
    }

    @Test
    void a_member_that_the_function_has_moved_is_moved() throws IOException {
        assertThat(edited("{'a':1.50,'b':2}", ObjectNode.class, tree -> tree.set("a", tree.remove("a"))))
                .isEqualTo("{'b':2,'a':1.50}");
    }

    @Test
    void a_long_list_is_reordered_with_one_further_conversion() throws IOException {
        int size = 20_000;
        assertThat(edited(cart(IntStream.range(0, size)), Cart.class, cart -> Collections.reverse(cart.items())))
                .isEqualTo(cart(IntStream.range(0, size).map(i -> size - 1 - i)));
        assertThat(roundTrips).isOne();
    }

    private static String cart(IntStream counts) {
        return counts.mapToObj(i -> "{'count':" + i + ",'x':" + i + "}").collect(joining(",", "{'items':[", "]}"));
    }

    @Test
    void the_deepest_document_is_merged() throws IOException {
        int depth = JsonSource.DEEPEST - 1;
        String stored = "{'a':".repeat(depth) + "{'price':19.90,'n':1}" + "}".repeat(depth);
        assertThat(edited(stored, ObjectNode.class, tree -> ((ObjectNode) tree.at("/a".repeat(depth))).put("n", 2)))
                .isEqualTo(stored.replace(":1}", ":2}"));
    }

    static final class Price {
        @JsonAlias("cents")
        public long amount;

        public int count;
    }

    record PriceRecord(@JsonAlias("cents") long amount, int count) {}

    @ParameterizedTest
    @ValueSource(strings = {"{'cents':5,'x':1}", "{'amount':4,'cents':5,'x':1}"})
    void an_alias_goes_when_its_field_changes_and_stays_until_then(String stored) throws IOException {
        assertThat(edited(stored, Price.class, price -> price.amount++))
                .contains("'amount':6", "'x':1")
                .doesNotContain("cents");
        String counted = stored.replace("}", ",'count':1}");
        assertThat(edited(counted, Price.class, price -> price.count++)).isEqualTo(stored.replace("}", ",'count':2}"));
    }

    @Test
    void an_alias_of_a_record_goes_too() throws IOException {
        assertThat(updated("{'cents':5,'count':1,'x':1}", PriceRecord.class, old -> new PriceRecord(6, 1)))
                .isEqualTo("{'count':1,'x':1,'amount':6}");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes({
        @JsonSubTypes.Type(name = "open", value = Open.class),
        @JsonSubTypes.Type(name = "paid", value = Paid.class)
    })
    interface Bill {}

    record Open(int due) implements Bill {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Paid(String by) implements Bill {}

    @Test
    void another_subtype_does_not_take_an_unknown_member_for_its_own() throws IOException {
        assertThat(updated("{'type':'open','due':3,'by':'June','x':1}", Bill.class, old -> new Paid(null)))
                .isEqualTo("{'type':'paid','x':1}");
    }

    static final class Ticket {
        public String id = UUID.randomUUID().toString();
    }

    @Test
    void a_random_default_is_stored_as_the_function_has_seen_it() throws IOException {
        StringBuilder id = new StringBuilder();
        assertThat(edited("{'x':1}", Ticket.class, ticket -> id.append(ticket.id)))
                .isEqualTo("{'x':1,'id':'" + id + "'}");
    }

    @Test
    void text_that_only_a_lenient_mapper_reads_is_replaced() {
        assertThat(ThreeWayMerge.merge("{a:1}", json("{'a':1}"), json("{'a':2}"), json -> json))
                .isEqualTo(json("{'a':2}"));
    }

    record Versioned(int version, long amount) {
        Versioned {
            amount = version < 2 ? 100 * amount : amount;
            version = 2;
        }
    }

    @Test
    void a_type_that_converts_an_old_form_writes_the_new_one() throws IOException {
        assertThat(updated(
                        "{'version':1,'amount':5,'x':1}", Versioned.class, old -> new Versioned(2, old.amount() + 100)))
                .isEqualTo("{'x':1,'version':2,'amount':600}");
    }
}
