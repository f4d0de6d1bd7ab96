package io.kvorum.spring;

import io.kvorum.spring.session.ConfigurableSessionRepository;
import io.kvorum.spring.session.SessionEvents;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.GenericApplicationListenerAdapter;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;

/** Publishes session events while the application runs. They cost a watch and memory, so by default only if somebody listens. */
final class SessionEventsLifecycle implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(SessionEventsLifecycle.class);
    private static final String MAX_MEMORY = "kvorum.session.events.max-memory";

    /** Spring Session always declares this listener, which passes events on to the HttpSessionListener beans. */
    private static final String SERVLET_ADAPTER =
            "org.springframework.session.web.http.SessionEventHttpSessionListenerAdapter";

    private final ConfigurableApplicationContext context;
    private volatile List<SessionEvents> running = List.of();

    SessionEventsLifecycle(ConfigurableApplicationContext context) {
        this.context = context;
    }

    @Override
    public void start() {
        // An application that declares its own client and repository has no bean of the properties.
        KvorumProperties.Session.Events events = Binder.get(context.getEnvironment())
                .bindOrCreate("kvorum.session.events", KvorumProperties.Session.Events.class);
        if (Objects.requireNonNullElseGet(events.enabled(), this::hasListener)) {
            running = context.getBeanProvider(ConfigurableSessionRepository.class).stream()
                    .map(repository -> repository.publishEvents(context, events.maxMemory()))
                    .toList();
        } else if (context.getEnvironment().containsProperty(MAX_MEMORY)) {
            LOG.warn(
                    "{} has no effect because session events are off. Add a listener, or set"
                            + " kvorum.session.events.enabled=true",
                    MAX_MEMORY);
        }
    }

    private boolean hasListener() {
        List<String> indirect = SessionStartupCheck.beans(
                context,
                "jakarta.servlet.http.HttpSessionListener",
                "org.springframework.session.web.socket.handler.WebSocketRegistryListener");
        return !indirect.isEmpty() || hasListenerBean() || hasRegisteredListener();
    }

    /** Only the definition of a bean tells the event type of a lambda, or of a lazy bean. */
    private boolean hasListenerBean() {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        return Stream.of(beans.getBeanNamesForType(ApplicationListener.class, true, false))
                .filter(beans::containsBeanDefinition)
                .map(name -> beans.getMergedBeanDefinition(name).getResolvableType())
                .filter(type -> !type.toClass().getName().equals(SERVLET_ADAPTER))
                .map(type -> type.as(ApplicationListener.class).getGeneric().toClass())
                .anyMatch(AbstractSessionEvent.class::isAssignableFrom);
    }

    /** Finds methods with EventListener. Listeners of all events do not count, because every application has some. */
    private boolean hasRegisteredListener() {
        return context instanceof AbstractApplicationContext registry
                && registry.getApplicationListeners().stream()
                        .filter(listener -> !listener.getClass().getName().equals(SERVLET_ADAPTER))
                        .map(GenericApplicationListenerAdapter::new)
                        .filter(listener -> !listener.supportsEventType(ApplicationEvent.class))
                        .anyMatch(listener -> listener.supportsEventType(SessionCreatedEvent.class)
                                || listener.supportsEventType(SessionDeletedEvent.class)
                                || listener.supportsEventType(SessionExpiredEvent.class));
    }

    @Override
    public void stop() {
        running.forEach(SessionEvents::close);
        running = List.of();
    }

    @Override
    public boolean isRunning() {
        return !running.isEmpty();
    }

    /** Starts before the web server, and stops after it. */
    @Override
    public int getPhase() {
        return 0;
    }
}
