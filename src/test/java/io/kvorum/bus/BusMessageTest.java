package io.kvorum.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Completable;
import io.vertx.core.Future;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BusMessageTest {
    private static final Set<Class<?>> INCOMPLETE = Set.of(Future.class, Completable.class, Supplier.class);

    private static List<Type> answers() {
        List<Type> answers = new ArrayList<>();
        Stream.of(StorageMessages.class, CoordinatorMessages.class, StatusMessages.class)
                .flatMap(messages -> Stream.of(messages.getDeclaredClasses()))
                .flatMap(message -> Stream.of(message.getGenericInterfaces()))
                .forEach(asked -> {
                    if (asked instanceof ParameterizedType kind
                            && BusMessage.class.isAssignableFrom((Class<?>) kind.getRawType())) {
                        answers.add(kind.getActualTypeArguments()[0]);
                    }
                });
        return answers;
    }

    /** All types that a value of this one may hold, as far as records and their type arguments tell. */
    private static void addParts(Type type, Set<Class<?>> parts) {
        if (type instanceof ParameterizedType generic) {
            addParts(generic.getRawType(), parts);
            Stream.of(generic.getActualTypeArguments()).forEach(argument -> addParts(argument, parts));
        } else if (type instanceof Class<?> plain && parts.add(plain) && plain.isRecord()) {
            for (RecordComponent component : plain.getRecordComponents()) {
                addParts(component.getGenericType(), parts);
            }
        }
    }

    /** What is still to come would complete on the loop of whoever answers. */
    @Test
    void answer_is_complete_when_it_is_given() {
        Set<Class<?>> parts = new HashSet<>();
        answers().forEach(answer -> addParts(answer, parts));

        assertThat(parts).hasSizeGreaterThan(20).allSatisfy(part -> assertThat(INCOMPLETE)
                .noneMatch(incomplete -> incomplete.isAssignableFrom(part)));
    }
}
