package io.kvorum.spring.session;

import java.time.Duration;
import java.util.List;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.session.SaveMode;
import org.springframework.session.SessionIdGenerator;
import org.springframework.util.unit.DataSize;

/**
 * The settings shared by the servlet and reactive repositories. Change them before the first request, for example in a
 * customizer bean. Later releases may add methods, so do not implement this interface.
 */
public interface ConfigurableSessionRepository {
    /**
     * Sets how long a new session may be inactive before it expires; 30 minutes by default. A negative value means
     * never.
     */
    void setDefaultMaxInactiveInterval(Duration timeout);

    /** Sets the generator of session ids; random UUIDs by default. */
    void setSessionIdGenerator(SessionIdGenerator generator);

    /**
     * Sets which attributes are checked for changes on save; by default those that were set. Unchanged attributes are
     * never written.
     */
    void setSaveMode(SaveMode mode);

    /** Replaces Java serialization for the attributes that are written from now on. */
    void setSerializer(SessionSerializer serializer);

    /**
     * Encrypts ids and attributes with the first secret, and decrypts them with any. Unencrypted sessions remain
     * readable. The secrets may also change while requests are being served.
     *
     * @param secrets random strings of at least 32 characters. If the first is {@code none}, the repository only
     *     decrypts
     */
    void setSecrets(List<String> secrets);

    /**
     * Returns whether {@link #setSecrets} was given a secret or {@code none}. Otherwise the starter does not let the
     * application start.
     */
    boolean hasSecrets();

    /** Returns whether the sessions that this repository writes are encrypted. */
    boolean isEncrypting();

    /**
     * Tells the repository its client's timeout, so that it avoids waiting that long repeatedly; 5 seconds by default.
     */
    void setClientTimeout(Duration timeout);

    /**
     * Publishes the events of all sessions in the namespace until the result is closed. The starter calls this method
     * if there is a listener.
     *
     * @param maxMemory the maximum heap for tracking sessions until they are deleted or expire
     */
    SessionEvents publishEvents(ApplicationEventPublisher publisher, DataSize maxMemory);
}
