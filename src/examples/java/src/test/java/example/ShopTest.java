package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.kvorum.api.Candidate;
import io.kvorum.api.ConditionFailedException;
import io.kvorum.api.Entry;
import io.kvorum.api.FingerprintMismatchException;
import io.kvorum.api.Kvorum;
import io.kvorum.embedded.KvorumNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.json.JsonMapper;

@Timeout(60)
class ShopTest {
    private final KvorumNode node = KvorumNode.start();
    private final Kvorum kv = Kvorum.connect(node.url());

    @AfterEach
    void stop() {
        kv.close();
        node.close();
    }

    @Test
    void hello_leaves_an_order() {
        Hello.main(new String[] {node.url()});
        assertEquals(Optional.of(new Order("tea", 2)), kv.get("order:7", Order.class));
    }

    @Test
    void a_secured_client_is_not_made_without_its_token_file() {
        Exception refusal = assertThrows(
                IllegalArgumentException.class,
                () -> Hello.secured(Path.of("ca.pem"), Path.of("shop.token"), new JsonMapper()));
        assertTrue(refusal.getMessage().contains("token file"), refusal.getMessage());
    }

    @Test
    void an_order_is_placed_once_and_no_edit_overwrites_another() {
        Orders orders = new Orders(kv);
        assertTrue(orders.place("a", new Order("tea", 1)));
        assertFalse(orders.place("a", new Order("tea", 1)));

        Entry shown = kv.getEntry("order:a").orElseThrow();
        assertEquals(2, orders.addOne("a").count());
        assertThrows(ConditionFailedException.class, () -> orders.save(shown, new Order("milk", 1)));
        assertEquals(
                shown.expires(),
                orders.save(kv.getEntry("order:a").orElseThrow(), new Order("milk", 3))
                        .expires());

        assertEquals(List.of(), orders.load(Map.of("b", new Order("salt", 4))));
        assertEquals(7, orders.items());
        assertEquals("salt", orders.item("b").toCompletableFuture().join());
    }

    @Test
    void a_repeated_payment_gets_the_first_receipt() {
        AtomicInteger charges = new AtomicInteger();
        Payments payments = new Payments(kv, (key, order) -> new Payments.Receipt(charges.incrementAndGet()));
        assertEquals(payments.charge("a", new Order("tea", 1)), payments.charge("a", new Order("tea", 1)));
        assertThrows(FingerprintMismatchException.class, () -> payments.charge("a", new Order("tea", 2)));
        assertEquals(1, charges.get());
    }

    @Test
    void a_rate_limit_admits_its_burst_and_then_refuses() {
        RateLimit limit = new RateLimit(kv);
        // On a slow machine, further requests pass because the bucket refills or they fail open.
        long admitted = Stream.generate(() -> limit.allows("ada"))
                .limit(1_000)
                .takeWhile(allowed -> allowed)
                .count();
        assertTrue(100 <= admitted && admitted < 1_000, admitted + " were admitted");
        assertTrue(limit.allows("alan"));
    }

    @Test
    void the_shop_starts_on_defaults_and_lets_requests_pass_while_the_cluster_is_down() {
        try (Kvorum cutOff = Kvorum.builder()
                .endpoints(node.url())
                .timeout(Duration.ofMillis(50))
                .build()) {
            node.close();
            assertFalse(new Settings(cutOff, key -> {}).isOn("gifts"));
            assertTrue(new RateLimit(cutOff).allows("ada"));
        }
    }

    @Test
    void a_password_reset_works_once() {
        Resets resets = new Resets(kv);
        String token = resets.issueReset("ada");
        assertEquals(Optional.of("ada"), resets.redeemReset(token));
        assertEquals(Optional.empty(), resets.redeemReset(token));
    }

    @Test
    void a_feature_is_turned_on_while_the_shop_runs() throws InterruptedException {
        BlockingQueue<String> changed = new LinkedBlockingQueue<>();
        try (Settings settings = new Settings(kv, changed::add)) {
            assertFalse(settings.isOn("gifts"));
            kv.put("settings/gifts", true);
            assertEquals("settings/gifts", changed.take());
            assertTrue(settings.isOn("gifts"));
        }
    }

    @Test
    void a_seat_is_held_on_one_server_and_paid_once_on_another() {
        String secret;
        try (Kvorum other = Kvorum.connect(node.url())) {
            secret = new Seats(other).hold("7A").orElseThrow();
        }
        Seats seats = new Seats(kv);
        assertEquals(Optional.empty(), seats.hold("7A"));

        List<Long> sales = new ArrayList<>();
        seats.pay("7A", secret, sales::add);
        assertThrows(NoSuchElementException.class, () -> seats.pay("7A", secret, sales::add));
        assertEquals(1, sales.size());
    }

    @Test
    void the_nightly_job_runs_once_and_a_leader_starts_and_stops() throws InterruptedException {
        Jobs jobs = new Jobs(kv);
        List<Long> runs = new ArrayList<>();
        jobs.nightly(runs::add);
        jobs.nightly(runs::add);
        assertEquals(1, runs.size());

        BlockingQueue<String> mailer = new LinkedBlockingQueue<>();
        try (Candidate candidate = jobs.lead(() -> mailer.add("started"), () -> mailer.add("stopped"))) {
            assertEquals("started", mailer.take());
            assertTrue(candidate.isLeader());
        }
        assertEquals("stopped", mailer.take());
    }
}
