package io.kvorum.spring.session;

import static io.kvorum.spring.SharedNode.KV;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvorum.spring.ReleasedEntries;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A session that the starter 0.5.0 encrypted, after a change of its id. */
@Tag("medium")
class ReleasedSessionIT {
    private static final String NEW_SECRET = "n".repeat(32);

    private String id;
    private String secret;

    @BeforeEach
    void restore() throws IOException {
        JsonNode released = ReleasedEntries.restore("dd0e708", "spring-session.json");
        id = released.get("id").asText();
        secret = released.get("secret").asText();
    }

    private static KvorumSessionRepository server(String... secrets) {
        KvorumSessionRepository server = new KvorumSessionRepository(KV, "dd0e708", List.of(), null);
        server.setSecrets(List.of(secrets));
        return server;
    }

    @Test
    void it_is_found_by_id_and_by_user_but_only_with_its_secret() {
        assertThat(server(secret).findById(id).<String>getAttribute("cart")).isEqualTo("green tea");
        assertThat(server(secret).findByPrincipalName("ada")).containsOnlyKeys(id);
        assertThat(server(NEW_SECRET).findById(id)).isNull();
    }

    @Test
    void it_survives_a_rotation_of_the_secret() {
        KvorumSessionRepository rotating = server(NEW_SECRET, secret);
        rotating.save(rotating.findById(id));

        assertThat(server(NEW_SECRET).findById(id).<String>getAttribute("cart")).isEqualTo("green tea");
        assertThat(server(NEW_SECRET).findByPrincipalName("ada")).containsOnlyKeys(id);
    }
}
