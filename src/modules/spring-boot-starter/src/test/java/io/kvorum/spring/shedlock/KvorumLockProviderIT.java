package io.kvorum.spring.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.api.Kvorum;
import io.kvorum.api.UnavailableException;
import io.kvorum.embedded.KvorumNode;
import io.kvorum.spring.Clients;
import java.time.Duration;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** ShedLock's own suite for providers, and what it leaves out. */
@Tag("medium")
class KvorumLockProviderIT extends AbstractExtensibleLockProviderIntegrationTest {
    private static KvorumNode node;
    private static Kvorum kv;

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

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return new KvorumLockProvider(kv);
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(kv.get("lock:" + name)).isPresent();
    }

    @Override
    protected void assertUnlocked(String name) {
        assertThat(kv.get("lock:" + name)).isEmpty();
    }

    @Test
    void holder_that_lost_its_lock_neither_extends_nor_frees_that_of_the_next() {
        SimpleLock extending = getLockProvider().lock(lockConfig(LOCK_NAME1)).orElseThrow();
        kv.delete("lock:" + LOCK_NAME1);
        SimpleLock unlocking = getLockProvider().lock(lockConfig(LOCK_NAME1)).orElseThrow();
        kv.delete("lock:" + LOCK_NAME1);
        assertThat(getLockProvider().lock(lockConfig(LOCK_NAME1))).isPresent();

        assertThat(extending.extend(Duration.ofMinutes(1), Duration.ZERO)).isEmpty();
        unlocking.unlock();

        assertLocked(LOCK_NAME1);
    }

    @Test
    void cluster_that_is_down_does_not_look_like_a_held_lock() {
        Kvorum down = Clients.intercepted(kv, (method, call) -> {
            throw new UnavailableException("No node answered");
        });
        assertThatThrownBy(() -> new KvorumLockProvider(down).lock(lockConfig("report")))
                .isInstanceOf(LockException.class)
                .hasMessage("Could not acquire the lock \"report\". Cause: No node answered");
    }
}
