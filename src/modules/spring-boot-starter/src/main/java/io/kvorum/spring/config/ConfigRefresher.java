package io.kvorum.spring.config;

import io.kvorum.api.Kvorum;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Puts changed keys into the environment, and has Spring Cloud bring them to the beans. A change is first checked on a copy of the
 * environment. If it passes, and the code of a bean still rejects it, it is rolled back.
 */
final class ConfigRefresher implements SmartLifecycle, ApplicationListener<EnvironmentChangeEvent>, Ordered {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigRefresher.class);

    private final ConfigurableApplicationContext context;
    private final ContextRefresher springCloud;
    private final RefreshScope scope;
    private final boolean watches;
    private final Map<ConfigResource, ImportedProperties> current = new ConcurrentHashMap<>();

    private volatile ConfigWatch watch;

    /** Guarded by {@link #springCloud}. */
    private boolean isPublishing;

    ConfigRefresher(
            ConfigurableApplicationContext context, ContextRefresher springCloud, RefreshScope scope, boolean watches) {
        this.context = context;
        this.springCloud = springCloud;
        this.scope = scope;
        this.watches = watches;
        ImportedProperties.allIn(context.getEnvironment()).forEach(source -> current.put(source.resource, source));
    }

    @Override
    public void start() {
        if (current.isEmpty()
                && context.getEnvironment().getPropertySources().stream()
                        .anyMatch(source -> source.getName().startsWith(ConfigLocations.SCHEME))) {
            LOG.error(
                    "Configuration changes in Kvorum will not be applied, because a library has wrapped the"
                            + " application's property sources. Configure that library to skip {}",
                    ImportedProperties.class.getName());
        }
        if (watches && !current.isEmpty()) {
            watch = new ConfigWatch(this::applied, this::refresh);
            watch.start();
        }
    }

    @Override
    public void stop() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }

    @Override
    public boolean isRunning() {
        return watch != null;
    }

    private List<ImportedProperties> applied() {
        return List.copyOf(current.values());
    }

    private void refresh(List<ImportedProperties> sources) {
        // Spring Cloud holds this monitor during a refresh of its own.
        synchronized (springCloud) {
            List<ImportedProperties> before = applied();
            Set<String> changed = new TreeSet<>();
            sources.forEach(source ->
                    source.namesThatDifferFrom(current.get(source.resource)).forEach(changed::add));
            if (changed.isEmpty()) {
                return;
            }
            ConfigurableEnvironment previous = environmentWith(before);
            ConfigurableEnvironment next = environmentWith(sources);
            RefreshCheck check = new RefreshCheck(context, previous, next);
            check.run();
            BeanSnapshot snapshot = new BeanSnapshot(check.changedProperties());
            boolean isScopeRefreshed = false;
            try {
                install(next);
                DeletedProperties.reset(check);
                publish(changed);
                isScopeRefreshed = true;
                scope.refreshAll();
                // Creates the beans of the scope as a start does, so that a failure shows here instead of in a request.
                scope.start(new ContextRefreshedEvent(context));
            } catch (RuntimeException e) {
                install(previous);
                snapshot.restore();
                publish(changed);
                if (isScopeRefreshed) {
                    scope.refreshAll();
                }
                throw e;
            }
            LOG.info("Refreshed from Kvorum: {}", ImportedProperties.printable(changed));
        }
    }

    /** A decrypted copy of the environment, with other imported properties. */
    private ConfigurableEnvironment environmentWith(List<ImportedProperties> imported) {
        MutablePropertySources sources =
                new MutablePropertySources(context.getEnvironment().getPropertySources());
        imported.forEach(source -> sources.replace(source.getName(), source));
        ConfigurableEnvironment copy = new AbstractEnvironment(sources) {};
        ConfigurationPropertySources.attach(copy);
        Decryption.repeat(copy, context);
        return copy;
    }

    private void install(ConfigurableEnvironment copy) {
        MutablePropertySources live = context.getEnvironment().getPropertySources();
        PropertySource<?> decrypted = copy.getPropertySources().get(Decryption.SOURCE);
        if (decrypted != null && live.contains(Decryption.SOURCE)) {
            live.replace(Decryption.SOURCE, decrypted);
        } else if (decrypted != null) {
            live.addFirst(decrypted);
        }
        for (ImportedProperties source : ImportedProperties.allIn(copy)) {
            current.put(source.resource, source);
            live.replace(source.getName(), source);
        }
        if (decrypted == null) {
            live.remove(Decryption.SOURCE);
        }
    }

    private void publish(Set<String> changed) {
        isPublishing = true;
        try {
            context.publishEvent(new EnvironmentChangeEvent(context, changed));
        } finally {
            isPublishing = false;
        }
    }

    /** Without a watch, the keys are read again when somebody asks for a refresh, as with /actuator/refresh. */
    @Override
    public void onApplicationEvent(EnvironmentChangeEvent event) {
        synchronized (springCloud) {
            if (isPublishing || current.isEmpty()) {
                return;
            }
            // Spring Cloud's own refresh has decrypted the files alone.
            install(environmentWith(applied()));
            if (!watches) {
                try (Kvorum kv = applied().get(0).cluster.build()) {
                    refresh(ImportedProperties.reread(applied(), kv, resource -> true));
                }
            }
        }
    }

    /** Before Spring Cloud's listeners rebind the beans. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
