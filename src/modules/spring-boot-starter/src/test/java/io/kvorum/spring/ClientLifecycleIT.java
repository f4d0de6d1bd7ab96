package io.kvorum.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvorum.api.Kvorum;
import io.kvorum.embedded.KvorumNode;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.test.context.DynamicPropertyRegistrar;
import org.springframework.test.context.support.DynamicPropertyRegistrarBeanInitializer;
import org.testcontainers.containers.Container;

@ExtendWith(OutputCaptureExtension.class)
class ClientLifecycleIT {
    /** Stands for the cluster of application.properties, and never answers. */
    private static ServerSocket production;

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    KvorumAutoConfiguration.class,
                    KvorumLifecycleAutoConfiguration.class,
                    KvorumShedLockAutoConfiguration.class))
            .withPropertyValues("kvorum.endpoints=" + productionEndpoint(), "kvorum.timeout=30s");

    @BeforeAll
    static void listen() throws IOException {
        production = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    @AfterAll
    static void stop() throws IOException {
        production.close();
    }

    private static String productionEndpoint() {
        return "127.0.0.1:" + production.getLocalPort();
    }

    private static void assertReachesNode(ApplicationContext context, String key) {
        context.getBean(Kvorum.class).put(key, "written");
        assertThat(SharedNode.KV.get(key)).contains("written");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void client_outlives_older_beans_which_keep_their_order(boolean ownClient) {
        List<Kvorum> client = new ArrayList<>();
        List<String> written = new ArrayList<>();
        ApplicationContextRunner runner = application
                .withPropertyValues(SharedNode.ENDPOINTS)
                .withBean(
                        "first",
                        DisposableBean.class,
                        () -> () -> written.add(client.get(0).put("first", "").key()))
                .withBean(
                        "second",
                        DisposableBean.class,
                        () -> () -> written.add(client.get(0).put("second", "").key()));

        (ownClient
                        ? runner.withBean(
                                Kvorum.class,
                                () -> Kvorum.connect(SharedNode.NODE.url()),
                                bean -> bean.setDestroyMethodName("close"))
                        : runner)
                .run(context -> client.add(context.getBean(Kvorum.class)));

        assertThat(written).containsExactly("second", "first");
        assertThatThrownBy(() -> client.get(0).get("first")).hasMessageContaining("closed");
    }

    @Test
    void job_unlocks_after_its_scheduler_has_interrupted_it_without_waiting() {
        Thread closing = Thread.currentThread();
        CountDownLatch locked = new CountDownLatch(1);
        Runnable job = () -> {
            locked.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                await().until(() -> Arrays.toString(closing.getStackTrace()).contains("KvorumLockProvider.destroy"));
                Thread.currentThread().interrupt();
            }
        };
        application
                .withPropertyValues(SharedNode.ENDPOINTS)
                .withBean(ThreadPoolTaskScheduler.class, () -> {
                    ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
                    scheduler.setAcceptTasksAfterContextClose(true);
                    return scheduler;
                })
                .run(context -> {
                    LockingTaskExecutor locking = new DefaultLockingTaskExecutor(context.getBean(LockProvider.class));
                    context.getBean(ThreadPoolTaskScheduler.class)
                            .execute(() -> locking.executeWithLock(
                                    job,
                                    new LockConfiguration(
                                            Instant.now(), "interrupted", Duration.ofHours(1), Duration.ZERO)));
                    assertThat(locked.await(1, TimeUnit.MINUTES)).isTrue();
                });

        assertThat(SharedNode.KV.leader("interrupted")).isEmpty();
    }

    @Test
    void dynamic_properties_reach_a_client_that_is_created_with_the_web_server() {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext() {
            @Override
            protected void onRefresh() {
                getBean(Kvorum.class);
            }
        }) {
            TestPropertyValues.of("kvorum.endpoints=" + productionEndpoint(), "kvorum.timeout=30s")
                    .applyTo(context);
            context.register(
                    KvorumAutoConfiguration.class,
                    KvorumLifecycleAutoConfiguration.class,
                    DynamicPropertyRegistrarBeanInitializer.class);
            context.registerBean(
                    DynamicPropertyRegistrar.class,
                    () -> properties -> properties.add("kvorum.endpoints", SharedNode.NODE::url));
            context.refresh();

            assertReachesNode(context, "dynamic");
        }
    }

    @TestConfiguration(proxyBeanMethods = false)
    static class NodeOfTest {
        @Bean(destroyMethod = "")
        KvorumNode node() {
            return SharedNode.NODE;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class NodeAsServiceConnection {
        @Bean(destroyMethod = "")
        @ServiceConnection
        KvorumNode node() {
            return SharedNode.NODE;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class ContainerAsServiceConnection {
        @Bean
        @ServiceConnection(name = "kvorum")
        Container<?> container() {
            return (Container<?>) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {Container.class},
                    (proxy, method, arguments) -> switch (method.getName()) {
                        case "getHost" -> "127.0.0.1";
                        case "getMappedPort" ->
                            Map.of(8080, SharedNode.NODE.port()).get(arguments[0]);
                        default -> method.invoke(this, arguments);
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {NodeOfTest.class, NodeAsServiceConnection.class, ContainerAsServiceConnection.class})
    void connection_details_beat_the_properties(Class<?> setup) {
        application
                .withConfiguration(AutoConfigurations.of(ServiceConnectionAutoConfiguration.class))
                .withUserConfiguration(setup)
                .run(context -> assertReachesNode(context, setup.getName()));
    }

    @Test
    void node_that_the_application_embeds_leaves_the_client_with_its_cluster() {
        application
                .withBean(KvorumNode.class, () -> SharedNode.NODE, bean -> bean.setDestroyMethodName(""))
                .run(context -> assertThat(
                                context.getBean(KvorumConnectionDetails.class).getEndpoints())
                        .containsExactly(productionEndpoint()));
    }

    @Test
    void endpoints_that_a_test_sets_beat_its_node() {
        application
                .withUserConfiguration(NodeOfTest.class, DynamicPropertyRegistrarBeanInitializer.class)
                .withBean(
                        DynamicPropertyRegistrar.class,
                        () -> properties -> properties.add("kvorum.endpoints", ClientLifecycleIT::productionEndpoint))
                .run(context -> assertThat(
                                context.getBean(KvorumConnectionDetails.class).getEndpoints())
                        .containsExactly(productionEndpoint()));
    }

    @Test
    void settings_without_effect_are_logged_with_the_remedy(CapturedOutput log) {
        application.run(context -> assertThat(log).doesNotContain("IgnoredSettings"));
        application
                .withPropertyValues("management.health.kvorum.enabled=true", "kvorum.cache.time-to-live=1m")
                .withBean(Kvorum.class, () -> Kvorum.connect(SharedNode.NODE.url()))
                .run(context -> assertThat(log)
                        .contains(
                                "Add spring-boot-starter-actuator",
                                "set kvorum.cache.enabled=true",
                                "starter ignores this configuration: kvorum.endpoints, kvorum.timeout. Configure"));
    }
}
