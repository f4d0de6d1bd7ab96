package io.kvorum.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import io.kvorum.api.Entry;
import io.kvorum.api.Kvorum;
import io.kvorum.api.Operation;
import io.kvorum.api.UnknownOutcomeException;
import io.kvorum.api.WriteOptions;
import io.kvorum.embedded.KvorumNode;
import io.kvorum.spring.Clients;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.util.unit.DataSize;

@Tag("medium")
class SessionIndexAndEventsIT {
    private static KvorumNode node;
    private static Kvorum kv;

    private final String namespace = UUID.randomUUID().toString();
    private final KvorumSessionRepository sessions = repository(kv);
    private final SessionKeys keys = new SessionKeys(new SessionClient(kv, true), namespace);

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

    private KvorumSessionRepository repository(Kvorum client) {
        return new KvorumSessionRepository(client, namespace, List.of(), null);
    }

    private KvorumSession logIn(String name) {
        KvorumSession session = sessions.createSession();
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, name);
        sessions.save(session);
        return session;
    }

    private List<Entry> index() {
        return kv.entries(keys.prefix() + "principal:").toList();
    }

    @Test
    void search_follows_logins_changes_of_id_and_principal_and_logouts() {
        KvorumSession phone = logIn("ada");
        KvorumSession laptop = logIn("ada");
        phone.changeSessionId();
        sessions.save(phone);
        assertThat(sessions.findByPrincipalName("ada")).containsOnlyKeys(phone.getId(), laptop.getId());
        assertThat(sessions.findByIndexNameAndIndexValue("other", "ada")).isEmpty();

        sessions.deleteById(phone.getId());
        assertThat(index()).hasSize(1);

        laptop.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "ada:\0");
        sessions.save(laptop);
        assertThat(sessions.findByPrincipalName("ada")).isEmpty();
        assertThat(sessions.findByPrincipalName("ada:\0")).containsOnlyKeys(laptop.getId());
    }

    @Test
    void live_session_is_in_the_index_for_its_whole_life_wherever_its_server_crashes() {
        List<String> ids = new ArrayList<>();
        KvorumSessionRepository checked = repository(Clients.intercepted(kv, (method, call) -> {
            Object result = call.get();
            ids.forEach(this::assertIndexedIfLoggedIn);
            return result;
        }));
        KvorumSession session = checked.createSession();
        ids.add(session.getId());
        List<Runnable> life = List.of(
                () -> session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "ada"),
                () -> ids.add(session.changeSessionId()),
                () -> session.setMaxInactiveInterval(Duration.ofSeconds(Integer.MAX_VALUE)),
                () -> session.setMaxInactiveInterval(Duration.ofSeconds(-1)),
                () -> session.setMaxInactiveInterval(Duration.ofHours(1)),
                () -> session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "bob"));
        for (Runnable step : life) {
            step.run();
            checked.save(session);
        }
        checked.deleteById(session.getId());

        assertThat(index())
                .allMatch(entry -> expiry(entry).isBefore(Instant.now().plusSeconds(61)));
    }

    @ParameterizedTest
    @CsvSource({"1800, getEntry batch put put delete", "-1, getEntry put put put put delete"})
    void login_writes_its_index_entry_beside_the_empty_session_unless_a_search_could_delete_it(
            int timeoutSeconds, String expected) {
        sessions.setDefaultMaxInactiveInterval(Duration.ofSeconds(timeoutSeconds));
        List<String> calls = new ArrayList<>();
        String id = logInWithNewId(Clients.intercepted(kv, (method, call) -> {
            calls.add(method);
            return call.get();
        }));

        assertThat(String.join(" ", calls)).isEqualTo(expected);
        assertThat(sessions.findByPrincipalName("ada")).containsOnlyKeys(id);
    }

    @ParameterizedTest
    @CsvSource({"applied", "late", "refused", "indexRefused"})
    void login_whose_batch_fails_is_indexed_and_stays_ended_after_its_logout(String fate) {
        List<Supplier<Object>> late = new ArrayList<>();
        Operation refused = Operation.put(namespace, "x", WriteOptions.DEFAULT.ifPresent());
        String id = logInWithNewId(Clients.intercepted(kv, (method, call) -> {
            if (!method.equals("batch")) {
                return call.get();
            }
            if (fate.equals("refused")) {
                return kv.batch(List.of(refused, refused));
            }
            if (fate.equals("indexRefused")) {
                Object created = ((List<?>) call.get()).get(0);
                index().forEach(entry -> kv.delete(entry.key()));
                return List.of(created, kv.batch(List.of(refused)).get(0));
            }
            Object unused = fate.equals("late") ? late.add(call) : call.get();
            throw new UnknownOutcomeException("The node died");
        }));
        assertThat(sessions.findByPrincipalName("ada")).containsOnlyKeys(id);

        sessions.deleteById(id);
        late.forEach(batch -> assertThat(batch.get()).isInstanceOf(List.class));
        assertThat(sessions.findByPrincipalName("ada")).isEmpty();
        assertThat(sessions.findById(id))
                .matches(found -> found == null || found.getAttributeNames().isEmpty());
    }

    private String logInWithNewId(Kvorum client) {
        KvorumSession session = sessions.createSession();
        sessions.save(session);
        session.changeSessionId();
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "ada");
        repository(client).save(session);
        return session.getId();
    }

    private void assertIndexedIfLoggedIn(String id) {
        KvorumSession session = sessions.findById(id);
        String name = session == null ? null : session.getAttribute(PRINCIPAL_NAME_INDEX_NAME);
        if (name != null) {
            Instant end = expiry(kv.getEntry(keys.key(id)).orElseThrow());
            assertThat(sessions.findByPrincipalName(name)).containsKey(id);
            assertThat(index())
                    .anyMatch(entry -> entry.text().equals(id) && !expiry(entry).isBefore(end));
        }
    }

    private static Instant expiry(Entry entry) {
        return entry.expires().orElse(Instant.MAX);
    }

    @ParameterizedTest
    @CsvSource({"14,true", "15,false", "-15,false"})
    void index_entry_is_renewed_long_before_a_session_could_outlive_it(int minutesLater, boolean kept) {
        Duration timeout = Duration.ofMinutes(30);
        IndexEntry entry = new IndexEntry("ada", 1, Instant.EPOCH, timeout);

        assertThat(entry.ttl()).contains(Duration.ofMinutes(61));
        assertThat(entry.outlives(timeout, Instant.EPOCH.plusSeconds(minutesLater * 60L)))
                .isEqualTo(kept);
    }

    @Test
    void search_deletes_the_entry_that_a_session_without_timeout_has_left() {
        sessions.setDefaultMaxInactiveInterval(Duration.ofSeconds(-1));
        kv.delete(keys.key(logIn("ada").getId()));

        assertThat(sessions.findByPrincipalName("ada")).isEmpty();
        assertThat(index()).isEmpty();
    }

    @Test
    void session_that_an_old_server_wrote_stays_in_the_index_or_enters_it_with_its_next_request() {
        KvorumSession session = logIn("ada");
        SessionData data = session.base();
        byte[] released = new SessionData(
                        data.created(), data.accessed(), data.timeout(), data.attributes(), Optional.empty())
                .encode();
        assertThat(data.encode()).startsWith(released);
        kv.put(keys.key(session.getId()), released);
        kv.put(keys.key("old"), released);

        sessions.save(sessions.findById("old"));

        assertThat(sessions.findByPrincipalName("ada")).containsOnlyKeys(session.getId(), "old");
    }

    private static SessionEvents listen(KvorumSessionRepository server, List<String> heard) {
        return server.publishEvents(
                published -> {
                    AbstractSessionEvent event = (AbstractSessionEvent) published;
                    heard.add(event.getClass().getSimpleName() + " " + event.getSessionId() + " "
                            + event.getSession().getAttribute(PRINCIPAL_NAME_INDEX_NAME));
                },
                DataSize.ofMegabytes(1));
    }

    private static void awaitSize(List<String> heard, int size) {
        await().atMost(Duration.ofSeconds(60)).until(() -> heard.size() >= size);
    }

    @Test
    @SuppressWarnings("try")
    void each_server_hears_each_event_once_and_nothing_of_a_change_of_id() {
        List<String> here = new CopyOnWriteArrayList<>();
        List<String> there = new CopyOnWriteArrayList<>();
        try (SessionEvents first = listen(sessions, here);
                SessionEvents second = listen(repository(kv), there)) {
            KvorumSession ada = logIn("ada");
            KvorumSession bob = logIn("bob");
            String firstId = ada.getId();
            awaitSize(there, 2);

            ada.changeSessionId();
            sessions.save(ada);
            bob.setMaxInactiveInterval(Duration.ofMillis(1));
            sessions.save(bob);
            awaitSize(there, 3);
            sessions.deleteById(ada.getId());
            awaitSize(there, 4);
            awaitSize(here, 4);

            assertThat(List.of(here, there)).allSatisfy(heard -> assertThat(heard)
                    .containsExactlyInAnyOrder(
                            "SessionCreatedEvent " + firstId + " ada", "SessionCreatedEvent " + bob.getId() + " bob",
                            "SessionExpiredEvent " + bob.getId() + " bob",
                                    "SessionDeletedEvent " + ada.getId() + " ada"));
        }
    }

    @Test
    void second_change_of_id_creates_a_session_that_a_search_finds() {
        List<String> heard = new ArrayList<>();
        SessionTracker tracker =
                new SessionTracker(keys, new KnownSessions(1 << 20), (type, id, data) -> heard.add(type + " " + id));
        String id = logIn("ada").getId();
        List<KvorumSession> logins = List.of(sessions.findById(id), sessions.findById(id));
        for (KvorumSession login : logins) {
            login.changeSessionId();
            sessions.save(login);
            tracker.onSaved(Optional.of(id), login.stored().orElseThrow());
        }

        assertThat(heard).containsExactly("CREATED " + logins.get(1).getId());
        assertThat(sessions.findByPrincipalName("ada"))
                .containsOnlyKeys(logins.get(0).getId(), logins.get(1).getId());
    }

    @Test
    void end_is_published_although_the_watch_skipped_the_session_and_its_change_of_id() {
        List<String> heard = new ArrayList<>();
        SessionTracker tracker =
                new SessionTracker(keys, new KnownSessions(1 << 20), (type, id, data) -> heard.add(type + " " + id));
        KvorumSession session = logIn("ada");
        String firstId = session.getId();
        tracker.onSaved(Optional.empty(), session.stored().orElseThrow());
        session.changeSessionId();
        sessions.save(session);
        sessions.deleteById(session.getId());

        for (int i = 0; i < 3; i++) {
            tracker.onSynced();
        }

        assertThat(heard).containsExactly("CREATED " + firstId, "DELETED " + session.getId());
    }

    @Test
    void full_memory_costs_first_the_attributes_and_then_the_sessions_until_some_end() {
        KnownSessions known = new KnownSessions(2048);
        KnownSessions.Known session = new KnownSessions.Known(
                "id",
                new SessionData(
                        Instant.EPOCH, Instant.EPOCH, Duration.ZERO, Map.of("a", new byte[600]), Optional.empty()));
        List.of("1", "1", "2", "3").forEach(key -> known.confirm(key, session));
        assertThat(known.get("1").orElseThrow().data().attributes()).hasSize(1);
        assertThat(known.get("2").orElseThrow().data().attributes()).isEmpty();
        assertThat(known.get("3")).isEmpty();

        known.end("1");
        known.confirm("3", session);
        assertThat(known.get("3").orElseThrow().data().attributes()).hasSize(1);
    }
}
