package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;

import io.kvorum.api.Kvorum;
import io.kvorum.embedded.KvorumNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;

class PaymentTest {
    @AutoClose
    private static final KvorumNode NODE = KvorumNode.start();

    @AutoClose
    private final Kvorum kv = Kvorum.connect(NODE.url());

    private final MockMvc shop = MockMvcBuilders.standaloneSetup(new PaymentController(kv, new Bank()))
            .build();

    @Test
    void payment_is_charged_once_per_user_and_key() throws Exception {
        String tea = "{\"item\": \"tea\", \"count\": 2}";
        for (String bad : new String[] {null, "", "a:b", "x".repeat(101)}) {
            assertThat(pay("ada", bad, tea).getStatus()).isEqualTo(400);
        }
        // The endpoint's short wait does not cover the first moments of a new node.
        kv.once("ready", Void.class, () -> null);

        MockHttpServletResponse first = pay("ada", "4f1c", tea);
        MockHttpServletResponse replay = pay("ada", "4f1c", "{\"count\": 2, \"item\": \"tea\"}");
        MockHttpServletResponse other = pay("bob", "4f1c", tea);
        assertThat(List.of(first, replay, other))
                .map(response -> response.getStatus() + " " + response.getHeader("Idempotent-Replayed"))
                .containsExactly("200 false", "200 true", "200 false");
        assertThat(replay.getContentAsString())
                .contains("payment:ada:4f1c")
                .isEqualTo(first.getContentAsString())
                .isNotEqualTo(other.getContentAsString());
        assertThat(pay("ada", "4f1c", tea.replace('2', '3')).getStatus()).isEqualTo(422);

        kv.put("payment:eve:4f1c", Map.of("once", "pending", "holder", "web-2", "id", "other"));
        assertThat(pay("eve", "4f1c", tea).getStatus()).isEqualTo(409);

        kv.put("payment:cyd:4f1c", Map.of("once", "done", "id", "other"));
        assertThat(pay("cyd", "4f1c", tea).getStatus()).isEqualTo(410);
    }

    private MockHttpServletResponse pay(String user, String key, String order) throws Exception {
        var request = post("/payments")
                .principal(() -> user)
                .contentType("application/json")
                .content(order);
        return shop.perform(key == null ? request : request.header("Idempotency-Key", key))
                .andReturn()
                .getResponse();
    }
}
