package io.kvorum.spring.session;

import static io.kvorum.spring.SharedNode.KV;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.session.ReactiveFindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvorum.spring.ReleasedEntries;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.util.unit.DataSize;

@Tag("medium")
class SessionEncryptionIT {
    private static final String OLD = "o".repeat(32);
    private static final String NEW = "n".repeat(32);

    private String namespace = UUID.randomUUID().toString();

    private KvorumSessionRepository server(String... secrets) {
        KvorumSessionRepository server = new KvorumSessionRepository(KV, namespace, List.of(), null);
        server.setSecrets(List.of(secrets));
        // Without a timeout, nothing but a change of secret renews an index entry.
        server.setDefaultMaxInactiveInterval(Duration.ofSeconds(-1));
        return server;
    }

    private SessionKeys keys() {
        return new SessionKeys(new SessionClient(KV, true), namespace);
    }

    private static KvorumSession logIn(KvorumSessionRepository server) {
        KvorumSession session = server.createSession();
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "ada");
        session.setAttribute("cart", "green tea");
        server.save(session);
        return session;
    }

    private String backup() {
        return KV.entries(keys().prefix())
                .map(entry -> entry.key() + new String(entry.value().bytes(), ISO_8859_1))
                .collect(Collectors.joining());
    }

    @Test
    @SuppressWarnings("try")
    void backup_has_no_id_or_attribute_while_searches_and_events_do() {
        List<String> events = new CopyOnWriteArrayList<>();
        try (SessionEvents listening = server(NEW)
                .publishEvents(
                        event -> events.add(((AbstractSessionEvent) event).getSessionId()), DataSize.ofMegabytes(1))) {
            KvorumSessionRepository server = server(NEW);
            KvorumSession session = logIn(server);
            await().atMost(Duration.ofMinutes(1)).until(() -> events.size() == 1);
            String firstId = session.getId();
            String id = session.changeSessionId();
            server.save(session);

            assertThat(backup()).contains(":new-id:", ":principal:").doesNotContain(firstId, id, "cart", "green tea");
            assertThat(server.findByPrincipalName("ada")).containsOnlyKeys(id);
            server.deleteById(id);
            await().atMost(Duration.ofMinutes(1)).until(() -> events.size() == 2);
            assertThat(events).containsExactly(firstId, id);
        }
    }

    @Test
    void login_survives_each_step_of_rollout_rotation_and_rollback() {
        List<KvorumSessionRepository> steps = List.of(
                server(),
                server("none", OLD),
                server(OLD),
                server(OLD, NEW),
                server(NEW, OLD),
                server(NEW),
                server("none", NEW),
                server("none"));
        String id = logIn(steps.get(0)).getId();

        for (int step = 1; step < steps.size(); step++) {
            for (KvorumSessionRepository server : List.of(steps.get(step), steps.get(step - 1), steps.get(step))) {
                assertThat(server.findByPrincipalName("ada"))
                        .as("step %d", step)
                        .containsOnlyKeys(id);
                KvorumSession session = server.findById(id);
                session.setLastAccessedTime(session.getLastAccessedTime().plusSeconds(60));
                server.save(session);
            }
        }
    }

    @Test
    void released_session_stays_logged_in_and_is_encrypted_by_its_next_request() throws IOException {
        namespace = "released";
        JsonNode released = ReleasedEntries.restore("spring-session.json");
        String id = released.get("id").asText();
        KvorumSessionRepository server = server(NEW);
        KvorumSession session = server.findByPrincipalName("ada").get(id);
        assertThat(session.base().encode())
                .isEqualTo(KV.get(keys().key(id), byte[].class).orElseThrow());
        assertThat(SessionClient.await(keys().readNewId(released.get("firstId").asText())))
                .contains(id);
        // The record of an id change expires after ten minutes.
        KV.keys(keys().prefix() + "new-id:").forEach(KV::delete);

        server.save(session);

        assertThat(backup()).doesNotContain(id, "green tea");
        assertThat(server.findById(id).<String>getAttribute("cart")).isEqualTo("green tea");
    }

    @Test
    void server_without_the_secret_finds_nothing_and_deletes_nothing() {
        String id = logIn(server(NEW)).getId();

        for (KvorumSessionRepository other : List.of(server(), server(OLD))) {
            assertThat(other.findById(id)).isNull();
            assertThat(other.findByPrincipalName("ada")).isEmpty();
        }
        assertThat(server(NEW).findByPrincipalName("ada")).containsOnlyKeys(id);
    }

    @Test
    void value_that_is_moved_altered_or_truncated_is_rejected() {
        SessionCipher cipher = new SessionCipher(List.of(NEW));
        byte[] stored = cipher.encrypt("a", new byte[4]);

        assertThat(cipher.encrypt("a", new byte[4])).isNotEqualTo(stored);
        assertThatThrownBy(() -> cipher.decrypt("b", stored)).isInstanceOf(IOException.class);
        for (int i = 1; i < stored.length; i++) {
            byte[] altered = stored.clone();
            altered[i] ^= 1;
            for (byte[] damaged : List.of(altered, Arrays.copyOf(stored, i))) {
                assertThatThrownBy(() -> cipher.decrypt("a", damaged)).isInstanceOf(IOException.class);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"hunter2", "${A_VARIABLE_WITH_A_LONG_NAME_THAT_IS_NOT_SET}"})
    void guessable_secret_is_refused_without_being_printed(String secret) {
        assertThatThrownBy(() -> server(NEW, secret))
                .hasMessageStartingWith("Secret 2 of 2 in kvorum.session.secret")
                .hasMessageNotContaining(secret);
    }
}
