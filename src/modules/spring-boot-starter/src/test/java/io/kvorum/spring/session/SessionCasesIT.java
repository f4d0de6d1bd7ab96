package io.kvorum.spring.session;

import static io.kvorum.spring.SharedNode.KV;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvorum.api.Entry;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@code session-cases.json}, which all session stores share, for servlets and for WebFlux. */
@Tag("medium")
class SessionCasesIT {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String namespace = UUID.randomUUID().toString();
    private final SessionKeys keys = new SessionKeys(new SessionClient(KV, true), namespace);
    private final KvorumSessionRepository servlet = new KvorumSessionRepository(KV, namespace, List.of(), null);
    private final ReactiveKvorumSessionRepository reactive =
            new ReactiveKvorumSessionRepository(KV, namespace, List.of(), null);
    private final Map<String, KvorumSession> requests = new HashMap<>();

    private record Store(Function<String, KvorumSession> load, Consumer<KvorumSession> save, Consumer<String> delete) {}

    static List<Arguments> cases() throws IOException {
        List<Arguments> cases = new ArrayList<>();
        for (JsonNode each :
                JSON.readTree(new File("../../clients/session-cases.json")).get("cases")) {
            for (String stack : List.of("servlet", "WebFlux")) {
                cases.add(Arguments.of(stack, each.get("name").asText(), each));
            }
        }
        return cases;
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("cases")
    void store_follows_the_shared_rules(String stack, String name, JsonNode given) {
        Store store = stack.equals("servlet")
                ? new Store(servlet::findById, servlet::save, servlet::deleteById)
                : new Store(
                        id -> reactive.findById(id).block(),
                        session -> reactive.save(session).block(),
                        id -> reactive.deleteById(id).block());
        KvorumSession first = servlet.createSession();
        given.get("stored").properties().forEach(item -> first.setAttribute(item.getKey(), value(item.getValue())));
        store.save().accept(first);
        given.get("rows")
                .forEach(row -> requests.computeIfAbsent(
                        row.get(0).asText(), any -> store.load().apply(first.getId())));

        given.get("rows").forEach(row -> run(store, row, name + ": " + row));
    }

    private void run(Store store, JsonNode row, String description) {
        KvorumSession session = requests.get(row.get(0).asText());
        String item = row.path(2).asText();
        switch (row.get(1).asText()) {
            case "load" ->
                requests.put(
                        row.get(0).asText(),
                        store.load().apply(requests.get(item).getId()));
            case "set" -> session.setAttribute(item, value(row.get(3)));
            case "assignBack" -> session.setAttribute(item, session.getAttribute(item));
            case "append" -> {
                List<Object> list = session.getAttribute(item);
                list.add(value(row.get(3)));
                session.setAttribute(item, list);
            }
            case "remove" -> session.removeAttribute(item);
            case "save" -> store.save().accept(session);
            case "saveWithoutWrite" -> {
                String etag = etag(session);
                store.save().accept(session);
                assertThat(etag(session)).as(description).isEqualTo(etag);
            }
            case "changeId" -> {
                session.changeSessionId();
                store.save().accept(session);
            }
            case "logout" -> store.delete().accept(session.getId());
            case "expect" -> {
                KvorumSession found = store.load().apply(session.getId());
                assertThat(row.get(2).isNull() ? found : items(found))
                        .as(description)
                        .isEqualTo(value(row.get(2)));
            }
            case "expectSessions" ->
                assertThat(KV.entries(keys.prefix()).map(Entry::key).filter(keys::isSession))
                        .as(description)
                        .hasSize(row.get(2).asInt());
            default -> throw new IllegalArgumentException("Unknown step in " + description);
        }
    }

    private String etag(KvorumSession session) {
        return KV.getEntry(keys.key(session.getId())).orElseThrow().etag();
    }

    private static Map<String, Object> items(KvorumSession session) {
        return session == null
                ? Map.of()
                : session.getAttributeNames().stream().collect(Collectors.toMap(name -> name, session::getAttribute));
    }

    private static Object value(JsonNode json) {
        return JSON.convertValue(json, Object.class);
    }
}
