package io.kvorum.spring.config;

import static io.kvorum.spring.SharedNode.KV;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvorum.spring.SharedNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;

@ExtendWith(OutputCaptureExtension.class)
@Tag("medium")
class ConfigImportIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    Path files;

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(KvorumConfigAutoConfiguration.class)
    static class Plain {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        KvorumConfigAutoConfiguration.class,
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class
    })
    @EnableConfigurationProperties(Limits.class)
    static class Refreshing {
        @Bean
        @RefreshScope
        Supplier<String> greeting(Environment environment, @Value("${shop.repeat:1}") int repeat) {
            String greeting = environment.getProperty("shop.greeting", "none").repeat(repeat);
            return () -> greeting;
        }
    }

    @ConfigurationProperties("shop")
    static class Limits implements InitializingBean {
        final Map<String, Integer> quotas = new ConcurrentHashMap<>();
        final List<String> routes = new ArrayList<>();
        volatile int items;

        @Override
        public void afterPropertiesSet() {
            Assert.state(items >= 0, "items is negative");
        }

        public Map<String, Integer> getQuotas() {
            return quotas;
        }

        public List<String> getRoutes() {
            return routes;
        }

        public int getItems() {
            return items;
        }

        public void setItems(int items) {
            this.items = items;
        }
    }

    private ConfigurableApplicationContext start(Class<?> application, String location, String... properties)
            throws IOException {
        Files.writeString(
                files.resolve("application.properties"),
                String.join(
                        "\n",
                        SharedNode.ENDPOINTS,
                        "kvorum.timeout=30s",
                        "spring.config.import=" + location,
                        String.join("\n", properties)));
        return new SpringApplicationBuilder(application)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .logStartupInfo(false)
                .registerShutdownHook(false)
                .run("--spring.config.location=" + files + "/");
    }

    private static Object greeting(ApplicationContext context) {
        return context.getBean("greeting", Supplier.class).get();
    }

    @Test
    void later_profile_beats_earlier_profile_beats_prefix_beats_file() throws IOException {
        Map.of(
                        "order/b",
                        "prefix",
                        "order/c",
                        "prefix",
                        "order,eu/c",
                        "eu",
                        "order,eu/d.e",
                        "eu",
                        "order,prod/d/e",
                        "prod",
                        "order,test/a",
                        "test",
                        "orders/a",
                        "other")
                .forEach(KV::put);
        Files.writeString(files.resolve("application-prod.properties"), SharedNode.ENDPOINTS + "\nc=file");

        try (var context = start(
                Plain.class,
                "kvorum:order",
                "kvorum.endpoints=",
                "spring.profiles.active=eu,prod",
                "a=file",
                "b=file")) {
            assertThat(Stream.of("a", "b", "c", "d.e").map(context.getEnvironment()::getProperty))
                    .containsExactly("file", "prefix", "eu", "prod");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kvorum:absent/          | a=b                        | No keys were found under "absent/".
            kvorum:                 | a=b                        | expected a single key prefix
            kvorum:twice/           | a=b                        | another key maps to the same property
            kvorum:bytes/           | a=b                        | The key bytes/a cannot be imported
            kvorum:late/            | a=b                        | Spring resolves profiles
            optional:kvorum:absent/ | kvorum.endpoint=a          | were left unbound
            optional:kvorum:absent/ | kvorum.ssl.bundle=absent   | Property kvorum.ssl.bundle
            optional:kvorum:absent/ | kvorum.config.refresh=true | spring-cloud-context
            """)
    void import_that_cannot_work_stops_the_start(String location, String property, String message) {
        Map.of("twice/a.b", "", "twice/a/b", "", "bytes/a", new byte[] {-1}, "late/spring.profiles.active", "prod")
                .forEach(KV::put);

        assertThatThrownBy(() -> start(Plain.class, location, property)).hasStackTraceContaining(message);
    }

    @Test
    void changes_reach_running_beans_unless_they_cannot_be_bound(CapturedOutput log) throws IOException {
        KV.put("live/shop.items", 1);
        try (var context = start(Refreshing.class, "kvorum:live/", "spring.profiles.active=prod")) {
            assertThat(greeting(context)).isEqualTo("none");
            KV.put("live,prod/shop.greeting", "hello");
            await().atMost(PATIENCE).until(() -> greeting(context).equals("hello"));

            KV.put("live/shop.items", "many");
            await().atMost(PATIENCE).until(() -> log.getAll().contains("The previous configuration stays"));
            context.getBean(ContextRefresher.class).refresh();
            assertThat(context.getEnvironment().getProperty("shop.items")).isEqualTo("1");

            KV.put("live/shop.items", 2);
            KV.delete("live,prod/shop.greeting");
            await().atMost(PATIENCE)
                    .until(() -> context.getBean(Limits.class).items == 2
                            && greeting(context).equals("none"));
        }
    }

    @Test
    void without_the_watch_a_refresh_reads_the_keys_again() throws IOException {
        KV.put("manual/shop.items", 1);
        try (var context = start(Refreshing.class, "kvorum:manual/", "kvorum.config.refresh=false")) {
            KV.put("manual/shop.items", 2);
            assertThat(context.getBean(ConfigRefresher.class).isRunning()).isFalse();

            context.getBean(ContextRefresher.class).refresh();

            assertThat(context.getBean(Limits.class).items).isEqualTo(2);
        }
    }

    @Test
    void only_an_optional_import_starts_without_an_answer(CapturedOutput log) throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            String[] properties = {"kvorum.endpoints=127.0.0.1:" + frozen.getLocalPort(), "kvorum.timeout=100ms"};

            assertThatThrownBy(() -> start(Plain.class, "kvorum:down/", properties))
                    .hasMessageContainingAll("100 ms", "kvorum.endpoints", "optional:kvorum:down/");
            start(Plain.class, "optional:kvorum:down/", properties).close();
            assertThat(log).contains("Starting without the import \"optional:kvorum:down/");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "shop.items, many, true",
        "shop.repeat, often, true",
        "shop.repeat, ${absent}, true",
        "logging.level.shop, loud, true",
        "shop.password, {cipher}00, true",
        "shop.items, -1, false",
        "shop.repeat, -1, false"
    })
    void change_that_a_start_would_reject_is_not_applied_in_part(
            String property, String value, boolean isFoundBeforehand) throws IOException {
        String prefix = UUID.randomUUID() + "/";
        KV.put(prefix + "shop.greeting", "hello");
        try (var context = start(Refreshing.class, "kvorum:" + prefix, "kvorum.config.refresh=false")) {
            Set<String> seen = new HashSet<>();
            context.addApplicationListener(
                    event -> seen.add(context.getEnvironment().getProperty("shop.greeting")));
            Map.of("shop.greeting", "bye", "shop.quotas.tea", "1", property, value)
                    .forEach((name, text) -> KV.put(prefix + name, text));

            assertThatThrownBy(context.getBean(ContextRefresher.class)::refresh).isInstanceOf(RuntimeException.class);

            assertThat(greeting(context)).isEqualTo("hello");
            assertThat(context.getEnvironment().getProperty(property)).isNull();
            assertThat(context.getBean(Limits.class).items).isZero();
            assertThat(context.getBean(Limits.class).quotas).isEmpty();
            assertThat(seen.isEmpty()).isEqualTo(isFoundBeforehand);
        }
    }

    @Test
    void deletes_can_empty_an_optional_import_but_not_a_required_one(CapturedOutput log) throws IOException {
        KV.put("required/shop.greeting", "live");
        try (var context =
                start(Refreshing.class, "kvorum:required/,optional:kvorum:extra/", "shop.greeting=sandbox")) {
            KV.put("extra/shop.greeting", "extra");
            await().atMost(PATIENCE).until(() -> greeting(context).equals("extra"));
            KV.delete("extra/shop.greeting");
            await().atMost(PATIENCE).until(() -> greeting(context).equals("live"));

            KV.delete("required/shop.greeting");
            await().atMost(PATIENCE).until(() -> log.getAll().contains("kvorum:required/ no longer has any keys"));
            assertThat(greeting(context)).isEqualTo("live");

            KV.put("required/shop.greeting", "restored");
            await().atMost(PATIENCE).until(() -> greeting(context).equals("restored"));
        }
    }

    @Test
    void optional_import_whose_keys_were_lost_is_not_emptied() throws IOException {
        KV.put("lost/shop.greeting", "live");
        try (var context = start(Plain.class, "optional:kvorum:lost/")) {
            KV.delete("lost/shop.greeting");

            assertThatThrownBy(() -> ImportedProperties.reread(
                            ImportedProperties.allIn(context.getEnvironment()), KV, resource -> false))
                    .hasMessageContaining("no longer has any keys");
        }
    }

    @Test
    void deleted_keys_leave_a_bean_as_a_start_would_create_it() throws IOException {
        List<String> keys = List.of("deleted/shop.items", "deleted/shop.routes[0]", "deleted/shop.quotas.tea");
        keys.forEach(key -> KV.put(key, 1));
        KV.put("deleted/shop.quotas.milk", 2);
        try (var context = start(Refreshing.class, "kvorum:deleted/", "kvorum.config.refresh=false")) {
            keys.forEach(KV::delete);

            context.getBean(ContextRefresher.class).refresh();

            Limits limits = context.getBean(Limits.class);
            assertThat(limits.items).isZero();
            assertThat(limits.routes).isEmpty();
            assertThat(limits.quotas).containsOnlyKeys("milk");
        }
    }

    private static String encrypted(String text) {
        return "{cipher}" + new EncryptorFactory().create("example").encrypt(text);
    }

    @Test
    void encrypted_values_are_decrypted_and_ranked_at_the_start_and_by_every_refresh() throws IOException {
        KV.put("cipher/password", "new");
        KV.put("cipher/shop.greeting", encrypted("hello"));
        try (var context =
                start(Refreshing.class, "kvorum:cipher/", "encrypt.key=example", "password=" + encrypted("old"))) {
            Supplier<String> values =
                    () -> greeting(context) + " " + context.getEnvironment().getProperty("password");
            assertThat(values.get()).isEqualTo("hello new");

            context.getBean(ContextRefresher.class).refresh();
            assertThat(values.get()).isEqualTo("hello new");

            KV.put("cipher/shop.greeting", "plain");
            await().atMost(PATIENCE).until(() -> values.get().equals("plain new"));

            KV.put("cipher/shop.greeting", encrypted("bye"));
            KV.delete("cipher/password");
            await().atMost(PATIENCE).until(() -> values.get().equals("bye old"));
        }
    }
}
