package io.kvorum.runtime.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.vertx.core.Future;
import io.vertx.core.http.ConnectionPoolTooBusyException;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.net.ConnectException;
import java.net.SocketException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressFallbackTest {
    private static final String IPV4 = "127.0.0.1";
    private static final String IPV6 = "[::1]";

    private final Exception refused = new ConnectException("Connection refused");
    private final Exception badCertificate = new ConnectException("bad certificate");
    private final ManualClock clock = new ManualClock();
    private final List<String> tried = new ArrayList<>();
    private final List<Long> timeouts = new ArrayList<>();
    private List<String> addresses = List.of(IPV4, "::1");
    private final AddressFallback fallback = AddressFallback.forPeers(
            AddressCache.forPeers(
                    (name, found, failed) -> found.accept(addresses), clock::nanoTime, new ManualScheduler(clock)),
            clock::nanoTime,
            badCertificate::equals);

    /** Yields the address that has connected. Unchecked failures are thrown, as Vert.x does. */
    private Future<String> connect(int port, Map<String, Exception> failures) {
        tried.clear();
        return fallback.connect(new RequestOptions().setHost("kv1").setPort(port), 1000, options -> {
            String address = ((SocketAddress) options.getServer()).host();
            tried.add(address);
            timeouts.add(options.getConnectTimeout());
            Exception failure = failures.get(address);
            if (failure instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            if (failure instanceof TimeoutException) {
                clock.advanceMillis(options.getConnectTimeout());
            }
            return failure == null ? Future.succeededFuture(address) : Future.failedFuture(failure);
        });
    }

    @Test
    void an_address_that_throws_is_tried_last_from_then_on() {
        assertThat(connect(80, Map.of(IPV4, new IllegalArgumentException())).result())
                .isEqualTo(IPV6);
        assertThat(connect(80, Map.of()).result()).isEqualTo(IPV6);
        assertThat(connect(80, Map.of(IPV6, refused)).result()).isEqualTo(IPV4);
    }

    @Test
    void a_refusal_at_one_port_does_not_reorder_the_addresses_of_another() {
        connect(80, Map.of(IPV4, refused));

        assertThat(connect(81, Map.of()).result()).isEqualTo(IPV4);
    }

    @Test
    void a_full_pool_says_nothing_about_the_address() {
        connect(80, Map.of(IPV4, new ConnectionPoolTooBusyException("full")));

        assertThat(tried).containsExactly(IPV4);
        assertThat(connect(80, Map.of()).result()).isEqualTo(IPV4);
    }

    @Test
    void a_slow_address_gets_the_whole_timeout_if_the_other_refuses() {
        Future<String> result = connect(80, Map.of(IPV4, new TimeoutException(), IPV6, refused));

        assertThat(result.cause()).isInstanceOf(TimeoutException.class);
        assertThat(tried).containsExactly(IPV4, IPV6, IPV4);
        assertThat(timeouts).containsExactly(500L, 500L, 500L);
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, ::1", "::1%lo0, 127.0.0.1"})
    void the_most_telling_failure_is_reported_in_either_order(String first, String second) {
        addresses = List.of(first, second);

        assertThat(connect(80, Map.of(IPV4, new TimeoutException(), IPV6, badCertificate))
                        .cause())
                .isSameAs(badCertificate);
        assertThat(connect(80, Map.of(IPV4, badCertificate, IPV6, refused)).cause())
                .isSameAs(badCertificate);
        assertThat(connect(80, Map.of(IPV4, refused, IPV6, badCertificate)).cause())
                .isSameAs(badCertificate);
        assertThat(connect(80, Map.of(IPV4, refused, IPV6, new SocketException("unreachable")))
                        .cause())
                .isSameAs(refused);
    }

    @Test
    void a_jvm_without_ipv6_says_so() {
        addresses = List.of("::1");

        assertThat(connect(80, Map.of(IPV6, new UnsupportedAddressTypeException()))
                        .cause())
                .isInstanceOf(ConnectException.class)
                .hasMessage("its address is [::1], but this JVM has no IPv6");
    }
}
