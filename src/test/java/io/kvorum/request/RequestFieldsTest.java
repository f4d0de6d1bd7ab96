package io.kvorum.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.request.RequestField.Place;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class RequestFieldsTest {
    @Test
    void names_are_unique_and_every_field_says_something_of_an_operation() {
        assertThat(RequestFields.all()).extracting(RequestField::name).doesNotHaveDuplicates();
        for (Operation operation : Operation.values()) {
            assertThat(RequestFields.jsonFields(field -> field.appliesTo(operation))
                            .containsKey("key"))
                    .isEqualTo(operation != Operation.LIST);
        }
        assertThat(RequestFields.all())
                .allMatch(field -> Arrays.stream(Operation.values()).anyMatch(field::appliesTo));
    }

    @Test
    void what_stands_in_the_query_stands_in_no_path_or_header() {
        assertThat(RequestFields.all())
                .filteredOn(field -> field.isIn(Place.QUERY))
                .isNotEmpty()
                .noneMatch(field -> field.isIn(Place.PATH) || field.isIn(Place.HEADER));
    }

    @Test
    void options_are_the_same_in_whatever_order_they_were_said() {
        RequestOptions one = RequestOptions.NONE
                .with(RequestFields.TIMEOUT, 5L)
                .with(RequestFields.RETURN_BODY, true)
                .with(RequestFields.W, null);
        RequestOptions other = RequestOptions.NONE.with(RequestFields.RETURN_BODY, true);

        assertThat(one).isNotEqualTo(other).hasToString("{timeoutMs=5, returnBody=true}");
        assertThat(other.and(RequestOptions.NONE.with(RequestFields.TIMEOUT, 5L)))
                .isEqualTo(one)
                .hasSameHashCodeAs(one);
        assertThat(one.with(RequestFields.TIMEOUT, 7L).get(RequestFields.TIMEOUT))
                .isEqualTo(7);
        assertThat(one.get(RequestFields.TIMEOUT)).isEqualTo(5);
    }

    @Test
    void options_differ_by_a_value_by_a_field_and_by_one_more() {
        RequestOptions options = RequestOptions.NONE.with(RequestFields.TIMEOUT, 5L);

        assertThat(options)
                .isNotEqualTo(options.with(RequestFields.TIMEOUT, 7L))
                .isNotEqualTo(RequestOptions.NONE.with(RequestFields.WAIT, 5L))
                .isNotEqualTo(options.with(RequestFields.WAIT, 5L));
    }
}
