package io.kvorum.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.springframework.session.ReactiveFindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvorum.api.ConditionFailedException;
import io.kvorum.api.Entry;
import io.kvorum.api.Kvorum;
import io.kvorum.api.UnavailableException;
import io.kvorum.api.UnknownOutcomeException;
import io.kvorum.embedded.KvorumNode;
import io.kvorum.spring.Clients;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.session.SaveMode;
import reactor.core.publisher.Mono;

@Tag("medium")
class KvorumSessionRepositoryIT {
    private static KvorumNode node;
    private static Kvorum kv;

    private final String namespace = UUID.randomUUID().toString();
    private final KvorumSessionRepository sessions = repository(kv);

    record Cart(String item) implements Serializable {}

    @BeforeAll
    static void start() {
        node = KvorumNode.start();
        kv = Kvorum.builder()
                .endpoints(node.url())
                .timeout(Duration.ofSeconds(30))
                .build();
    }

    @AfterAll
    static void stop() {
        kv.close();
        node.close();
    }

    private KvorumSessionRepository repository(Kvorum client, String... allowed) {
        return new KvorumSessionRepository(
                client, namespace, List.of(allowed), getClass().getClassLoader());
    }

    private KvorumSessionRepository intercepted(BiFunction<String, Supplier<Object>, Object> interceptor) {
        return repository(Clients.intercepted(kv, interceptor));
    }

    private String logIn() {
        KvorumSession session = sessions.createSession();
        session.setAttribute("user", "ada");
        sessions.save(session);
        return session.getId();
    }

    private void set(String id, String name) {
        KvorumSession session = sessions.findById(id);
        session.setAttribute(name, "x");
        sessions.save(session);
    }

    private List<Entry> stored() {
        return kv.entries("spring-session:" + namespace + ":")
                .filter(entry -> !entry.key().matches(".*:(principal|new-id):.*"))
                .toList();
    }

    @Test
    void session_is_found_in_its_namespace_alone_and_its_key_hides_the_id() {
        String id = logIn();

        assertThat(repository(kv).findById(id).<String>getAttribute("user")).isEqualTo("ada");
        assertThat(new KvorumSessionRepository(kv, "other", List.of(), null).findById(id))
                .isNull();
        assertThat(sessions.findById("\0/../" + "x".repeat(5000))).isNull();
        assertThat(stored()).singleElement().extracting(Entry::key).asString().doesNotContain(id);
    }

    @Test
    void session_of_the_release_is_found_and_written_again_the_same() throws IOException {
        JsonNode released = new ObjectMapper()
                .readTree(Files.readString(Path.of("../../test/resources/released/950d0d0/spring-session.json")));
        byte[] value = released.get("value").binaryValue();
        kv.put(released.get("key").asText(), value);

        KvorumSession session = new KvorumSessionRepository(
                        kv, "shop:%", List.of(), getClass().getClassLoader())
                .findById(released.get("id").asText());

        assertThat(session.getCreationTime()).isEqualTo(released.get("created").asText());
        assertThat(session.getMaxInactiveInterval()).isEqualTo(Duration.ofDays(30));
        assertThat(session.<String>getAttribute("user")).isEqualTo("ada");
        assertThat(session.<List<Integer>>getAttribute("cart")).containsExactly(1, 2);
        assertThat(SessionData.decode(value).encode()).isEqualTo(value);
    }

    @Test
    void requests_at_once_lose_none_of_their_attributes() {
        String id = logIn();
        List<KvorumSession> requests =
                IntStream.range(0, 16).mapToObj(i -> sessions.findById(id)).toList();
        requests.forEach(session -> session.setAttribute("a" + requests.indexOf(session), "x"));
        requests.get(0).removeAttribute("user");

        requests.stream()
                .map(session ->
                        CompletableFuture.runAsync(() -> sessions.save(session), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(sessions.findById(id).getAttributeNames()).hasSize(16).doesNotContain("user");
    }

    @Test
    void slower_request_keeps_a_timeout_that_another_has_changed() {
        String id = logIn();
        KvorumSession slow = sessions.findById(id);
        KvorumSession fast = sessions.findById(id);
        fast.setMaxInactiveInterval(Duration.ofSeconds(-1));
        sessions.save(fast);

        slow.setAttribute("a", "x");
        sessions.save(slow);

        assertThat(stored().get(0).expires()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"set", "access", "changeId"})
    void slower_request_does_not_undo_a_logout(String action) {
        String id = logIn();
        KvorumSession slow = sessions.findById(id);
        sessions.deleteById(id);

        switch (action) {
            case "set" -> slow.setAttribute("a", "x");
            case "access" -> slow.setLastAccessedTime(Instant.now().plusSeconds(600));
            default -> slow.changeSessionId();
        }
        sessions.save(slow);
        sessions.save(slow);

        assertThat(stored()).isEmpty();
        assertThat(slow.isExpired()).isTrue();
    }

    @Test
    void slower_request_does_not_bring_an_old_id_back() {
        String id = logIn();
        KvorumSession slow = sessions.findById(id);
        KvorumSession login = sessions.findById(id);
        login.changeSessionId();
        sessions.save(login);

        slow.setAttribute("a", "x");
        sessions.save(slow);

        assertThat(sessions.findById(id)).isNull();
        assertThat(sessions.findById(login.getId()).getAttributeNames()).containsExactly("user");
    }

    @Test
    void logout_in_the_request_that_has_changed_the_id_ends_the_old_id() {
        String id = logIn();
        KvorumSession session = sessions.findById(id);
        session.changeSessionId();
        session.changeSessionId();

        sessions.deleteById(session.getId());

        assertThat(sessions.findById(id)).isNull();
    }

    private KvorumSession changeIdWhile(String id, Runnable justBeforeTheOldIdIsDeleted) {
        AtomicInteger deletes = new AtomicInteger();
        KvorumSessionRepository racing = intercepted((method, call) -> {
            if (method.equals("delete") && deletes.getAndIncrement() == 0) {
                justBeforeTheOldIdIsDeleted.run();
            }
            return call.get();
        });
        KvorumSession session = racing.findById(id);
        session.changeSessionId();
        racing.save(session);
        return session;
    }

    @Test
    void attribute_that_is_set_during_a_change_of_id_comes_along() {
        String id = logIn();
        KvorumSession session = changeIdWhile(id, () -> set(id, "a"));

        assertThat(sessions.findById(session.getId()).getAttributeNames()).containsOnly("user", "a");
        assertThat(stored()).hasSize(1);
    }

    @Test
    void logout_during_a_change_of_id_ends_both_ids() {
        String id = logIn();
        changeIdWhile(id, () -> sessions.deleteById(id));

        assertThat(stored()).isEmpty();
    }

    @Test
    void of_two_changes_of_id_that_overlap_both_keep_the_user() {
        String id = logIn();
        KvorumSession inner = sessions.findById(id);
        inner.changeSessionId();
        KvorumSession outer = changeIdWhile(id, () -> sessions.save(inner));

        assertThat(List.of(inner, outer))
                .allSatisfy(each -> assertThat(sessions.findById(each.getId()).getAttributeNames())
                        .containsOnly("user"));
    }

    @Test
    void change_of_id_that_has_replaced_the_marker_of_the_winner_keeps_the_user() {
        String id = logIn();
        KvorumSession winner = sessions.findById(id);
        winner.changeSessionId();
        AtomicInteger puts = new AtomicInteger();
        KvorumSessionRepository late = intercepted((method, call) -> {
            if (method.equals("put") && puts.getAndIncrement() == 0) {
                sessions.save(winner);
            }
            return call.get();
        });
        KvorumSession loser = late.findById(id);
        loser.changeSessionId();
        late.save(loser);

        assertThat(sessions.findById(loser.getId()).getAttributeNames()).containsOnly("user");
    }

    @Test
    void marker_of_a_failed_change_of_id_does_not_hide_a_logout() {
        String id = logIn();
        KvorumSession slow = sessions.findById(id);
        assertThatThrownBy(() -> changeIdWhile(id, () -> {
                    throw new IllegalStateException("The server dies");
                }))
                .hasMessage("The server dies");

        sessions.deleteById(id);
        slow.changeSessionId();
        sessions.save(slow);

        assertThat(sessions.findById(slow.getId())).isNull();
    }

    @Test
    void constant_that_was_read_before_it_was_assigned_is_a_change() {
        KvorumSession fast = sessions.createSession();
        fast.setAttribute("unit", TimeUnit.DAYS);
        sessions.save(fast);
        KvorumSession slow = sessions.findById(fast.getId());
        assertThat(slow.<TimeUnit>getAttribute("unit")).isEqualTo(TimeUnit.DAYS);
        fast.setAttribute("unit", TimeUnit.HOURS);
        sessions.save(fast);

        slow.setAttribute("unit", TimeUnit.DAYS);
        sessions.save(slow);

        assertThat(sessions.findById(fast.getId()).<TimeUnit>getAttribute("unit"))
                .isEqualTo(TimeUnit.DAYS);
    }

    /** A session's whole life has eight writes. One of them gets no answer, and is applied at once or only after the logout. */
    @ParameterizedTest
    @CsvSource({
        "0,true", "1,true", "2,true", "3,true", "4,true", "5,true", "6,true", "7,true",
        "0,false", "1,false", "2,false", "3,false", "4,false", "5,false", "6,false", "7,false"
    })
    void write_of_unknown_outcome_loses_nothing_and_logs_nobody_in_again(int lost, boolean appliedAtOnce) {
        AtomicInteger writes = new AtomicInteger();
        List<Supplier<Object>> late = new ArrayList<>();
        KvorumSessionRepository unlucky = intercepted((method, call) -> {
            if (method.equals("getEntry") || writes.getAndIncrement() != lost) {
                return call.get();
            }
            Object unused = appliedAtOnce ? call.get() : late.add(call);
            throw new UnknownOutcomeException("The node died");
        });

        KvorumSession session = unlucky.createSession();
        String firstId = session.getId();
        for (String name : List.of("a", "b", "user")) {
            session.setAttribute(name, "x");
            if (name.equals("user")) {
                session.changeSessionId();
            }
            unlucky.save(session);
        }
        assertThat(sessions.findById(firstId)).isNull();
        assertThat(sessions.findById(session.getId()).getAttributeNames()).containsOnly("a", "b", "user");
        unlucky.deleteById(session.getId());
        assertThat(writes).hasValueGreaterThan(lost);

        for (Supplier<Object> write : late) {
            assertThat(catchThrowable(write::get)).matches(e -> e == null || e instanceof ConditionFailedException);
        }
        for (String id : List.of(firstId, session.getId())) {
            assertThat(sessions.findById(id))
                    .matches(found -> found == null || found.getAttributeNames().isEmpty());
        }
    }

    @Test
    void request_that_changes_nothing_writes_once_a_minute() {
        String id = logIn();
        List<String> calls = new ArrayList<>();
        KvorumSessionRepository counting = intercepted((method, call) -> {
            calls.add(method);
            return call.get();
        });
        KvorumSession session = counting.findById(id);
        Instant written = session.getLastAccessedTime();
        session.setAttribute("user", session.getAttribute("user"));
        session.removeAttribute("absent");

        session.setLastAccessedTime(written.plusSeconds(59));
        counting.save(session);
        assertThat(calls).containsExactly("getEntry");

        session.setLastAccessedTime(written.plusSeconds(60));
        counting.save(session);
        counting.save(session);
        assertThat(calls).containsExactly("getEntry", "put");
    }

    @Test
    void key_outlives_the_timeout_by_the_minute_in_which_accesses_are_not_written() {
        Instant before = Instant.now().minusMillis(1);
        logIn();

        Duration ttl = Duration.ofMinutes(31);
        assertThat(stored().get(0).expires().orElseThrow())
                .isBetween(before.plus(ttl), Instant.now().plus(ttl));
    }

    @ParameterizedTest
    @CsvSource({"0", "1", "100"})
    void session_ends_after_its_timeout(int millis) {
        String id = logIn();
        KvorumSession session = sessions.findById(id);
        session.setMaxInactiveInterval(Duration.ofMillis(millis));
        sessions.save(session);

        await().atMost(Duration.ofSeconds(30)).until(() -> sessions.findById(id) == null);
    }

    @Test
    void cluster_that_is_down_fails_all_but_a_mere_access() {
        String id = logIn();
        KvorumSessionRepository down = intercepted((method, call) -> {
            throw new UnavailableException("No node answered");
        });
        KvorumSession session = sessions.findById(id);
        session.setLastAccessedTime(Instant.now().plusSeconds(600));
        down.save(session);

        session.setAttribute("a", "x");
        assertThatThrownBy(() -> down.save(session)).isInstanceOf(UnavailableException.class);
        assertThatThrownBy(() -> down.findById(id)).isInstanceOf(UnavailableException.class);
        assertThatThrownBy(() -> down.deleteById(id)).isInstanceOf(UnavailableException.class);

        sessions.save(session);
        assertThat(sessions.findById(id).getAttributeNames()).containsOnly("user", "a");
    }

    @Test
    void server_that_cannot_read_an_attribute_leaves_it_for_those_that_can() {
        KvorumSessionRepository newer = repository(kv, Cart.class.getName());
        KvorumSession session = newer.createSession();
        session.setAttribute("cart", new Cart("tea"));
        newer.save(session);

        assertThat(sessions.findById(session.getId()).getAttributeNames()).isEmpty();
        set(session.getId(), "a");

        assertThat(newer.findById(session.getId()).<Cart>getAttribute("cart")).isEqualTo(new Cart("tea"));
    }

    @Test
    void value_that_is_no_session_counts_as_ended() {
        String id = logIn();
        Entry entry = stored().get(0);
        byte[] whole = entry.value().bytes();

        for (Object broken : List.of("", "text", Arrays.copyOf(whole, whole.length - 1))) {
            kv.put(entry.key(), broken);
            assertThat(sessions.findById(id)).isNull();
        }
    }

    @ParameterizedTest
    @EnumSource(SaveMode.class)
    void request_that_only_reads_a_hash_table_undoes_no_write(SaveMode mode) {
        sessions.setSaveMode(mode);
        KvorumSession fast = sessions.createSession();
        // These elements hash by identity, so each reading orders them differently.
        fast.setAttribute(
                "cart", IntStream.range(0, 20).mapToObj(AtomicInteger::new).collect(Collectors.toSet()));
        sessions.save(fast);
        KvorumSession slow = sessions.findById(fast.getId());
        slow.setAttribute("cart", slow.getAttribute("cart"));

        fast.setAttribute("cart", "paid");
        sessions.save(fast);
        slow.setAttribute("other", "x");
        sessions.save(slow);
        slow.setAttribute("cart", slow.getAttribute("cart"));
        sessions.save(slow);

        assertThat(sessions.findById(fast.getId()).<Object>getAttribute("cart")).isEqualTo("paid");
    }

    @ParameterizedTest
    @CsvSource({"ON_SET_ATTRIBUTE,0", "ON_GET_ATTRIBUTE,1", "ALWAYS,1"})
    void save_mode_decides_whether_a_change_in_place_is_saved(SaveMode mode, int saved) {
        sessions.setSaveMode(mode);
        KvorumSession first = sessions.createSession();
        first.setAttribute("cart", new ArrayList<>());
        sessions.save(first);

        KvorumSession next = sessions.findById(first.getId());
        next.<List<String>>getAttribute("cart").add("tea");
        sessions.save(next);

        assertThat(sessions.findById(first.getId()).<List<String>>getAttribute("cart"))
                .hasSize(saved);
    }

    @Test
    void request_reads_its_session_once_a_second_and_sees_its_own_logout() {
        String id = logIn();
        SessionStore store = new SessionStore(new SessionClient(kv, true), namespace, List.of(), null);
        AtomicInteger seconds = new AtomicInteger();
        RequestCache request = new RequestCache(() -> TimeUnit.SECONDS.toNanos(seconds.get()));
        Supplier<Optional<StoredSession>> read = () -> SessionClient.await(request.read(id, store::read));
        Optional<StoredSession> first = read.get();
        set(id, "a");
        assertThat(read.get()).isEqualTo(first);

        seconds.incrementAndGet();
        assertThat(read.get().orElseThrow().data().attributes()).containsKey("a");

        SessionClient.await(store.delete(id, request));
        assertThat(read.get()).isEmpty();
    }

    @Test
    void request_and_its_error_page_wait_for_the_cluster_once() {
        AtomicInteger calls = new AtomicInteger();
        KvorumSessionRepository down = intercepted((method, call) -> {
            calls.incrementAndGet();
            throw new UnavailableException("No node answered");
        });
        MockHttpServletRequest failing = new MockHttpServletRequest();

        for (MockHttpServletRequest dispatch : List.of(failing, failing, failing, new MockHttpServletRequest())) {
            assertThatThrownBy(() -> new SessionRequestFilter()
                            .doFilter(
                                    dispatch,
                                    new MockHttpServletResponse(),
                                    (request, response) -> down.findById("id")))
                    .isInstanceOf(UnavailableException.class);
        }

        assertThat(calls).as("one for each of the two requests").hasValue(2);
    }

    @ParameterizedTest
    @CsvSource({"true, put getEntry", "false, put getEntry getEntry put"})
    void write_that_used_up_the_timeout_is_repeated_only_if_a_short_read_is_answered(boolean allHang, String expected) {
        List<String> calls = new ArrayList<>();
        KvorumSessionRepository hanging = intercepted((method, call) -> {
            calls.add(method);
            if (allHang || calls.size() == 1) {
                throw new UnknownOutcomeException("No answer");
            }
            return calls.size() == 2 ? Optional.empty() : call.get();
        });
        hanging.setClientTimeout(Duration.ofNanos(1));
        KvorumSession session = sessions.findById(logIn());
        session.setAttribute("a", "x");

        assertThat(catchThrowable(() -> hanging.save(session)) != null).isEqualTo(allHang);
        assertThat(String.join(" ", calls)).isEqualTo(expected);
    }

    @Test
    void reactive_repository_shares_sessions_and_never_calls_the_blocking_client() {
        Kvorum onlyAsync = Clients.intercepted(kv, (method, call) -> {
            assertThat(method).isEqualTo("async");
            return call.get();
        });
        ReactiveKvorumSessionRepository reactive =
                new ReactiveKvorumSessionRepository(onlyAsync, namespace, List.of(), null);
        KvorumSession session = reactive.createSession().block();
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "ada");
        reactive.save(session).block();
        set(session.getId(), "a");
        session.setAttribute("b", "x");
        reactive.save(session).block();
        session.changeSessionId();
        Mono.when(reactive.save(session), reactive.save(session)).block();

        Mono<Void> logout = reactive.deleteById(session.getId());
        assertThat(sessions.findById(session.getId()).getAttributeNames()).contains("a", "b");
        assertThat(reactive.findByPrincipalName("ada").block()).containsOnlyKeys(session.getId());
        logout.block();
        assertThat(reactive.findById(session.getId()).block()).isNull();
    }
}
