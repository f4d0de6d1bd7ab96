package io.kvorum.spring;

import io.kvorum.api.Kvorum;
import io.kvorum.api.KvorumBuilder;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.MutuallyExclusiveConfigurationPropertiesException;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Applies the properties to a builder, naming the property if the client rejects its value. For internal use by the
 * starter.
 */
public final class ClientProperties {
    private ClientProperties() {}

    /** Returns a builder for a client that is needed before any bean exists. */
    public static KvorumBuilder toBuilder(Environment environment) {
        Binder binder = Binder.get(environment);
        KvorumProperties properties = binder.bindOrCreate(
                "kvorum",
                Bindable.of(KvorumProperties.class),
                new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter()));
        return toBuilder(
                properties,
                properties::endpoints,
                () -> bundleOf(binder, properties.ssl().bundle()));
    }

    /** Only this bundle, because the others may need properties that are yet to be imported. */
    private static SslBundles bundleOf(Binder binder, String name) {
        SslProperties.Bundles declared =
                binder.bindOrCreate("spring.ssl", SslProperties.class).getBundle();
        DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry();
        if (declared.getPem().containsKey(name)) {
            bundles.registerBundle(
                    name, PropertiesSslBundle.get(declared.getPem().get(name)));
        } else if (declared.getJks().containsKey(name)) {
            bundles.registerBundle(
                    name, PropertiesSslBundle.get(declared.getJks().get(name)));
        }
        return bundles;
    }

    static KvorumBuilder toBuilder(
            KvorumProperties properties, KvorumConnectionDetails details, Supplier<SslBundles> bundles) {
        KvorumBuilder builder = Kvorum.builder();
        setSecret("kvorum.endpoints", Objects.requireNonNull(details.getEndpoints(), "endpoints"), builder::endpoints);
        set("kvorum.timeout", properties.timeout(), builder::timeout);
        set("kvorum.connect-timeout", properties.connectTimeout(), builder::connectTimeout);
        set("kvorum.connections", properties.connections(), builder::connections);
        set("kvorum.r", properties.r(), builder::r);
        set("kvorum.w", properties.w(), builder::w);
        builder.retryWrites(properties.retryWrites());
        builder.discover(properties.discover());
        if (details.getToken() != null) {
            builder.token(details.getToken());
        } else {
            applyToken(properties, builder);
        }
        if (details.getSslBundle() != null) {
            builder.sslContext(details.getSslBundle().createSslContext());
        } else {
            applySsl(properties.ssl(), bundles, builder);
        }
        return builder;
    }

    private static void applyToken(KvorumProperties properties, KvorumBuilder builder) {
        // An empty value is how a profile or a variable takes a token back.
        String token = StringUtils.hasText(properties.token()) ? properties.token() : null;
        notBoth("kvorum.token", token, "kvorum.token-file", properties.tokenFile());
        setSecret("kvorum.token", token, builder::token);
        set("kvorum.token-file", properties.tokenFile(), builder::tokenFile);
    }

    private static void applySsl(KvorumProperties.Ssl ssl, Supplier<SslBundles> bundles, KvorumBuilder builder) {
        String bundle = StringUtils.hasText(ssl.bundle()) ? ssl.bundle() : null;
        notBoth("kvorum.ssl.bundle", bundle, "kvorum.ssl.authorities", ssl.authorities());
        notBoth("kvorum.ssl.bundle", bundle, "kvorum.ssl.certificate", ssl.certificate());
        if ((ssl.certificate() == null) != (ssl.key() == null)) {
            throw new IllegalArgumentException("Set both kvorum.ssl.certificate and kvorum.ssl.key, or neither");
        }
        set("kvorum.ssl.authorities", ssl.authorities(), builder::authorities);
        set("kvorum.ssl.certificate", ssl.certificate(), file -> builder.certificate(file, ssl.key()));
        set(
                "kvorum.ssl.bundle",
                bundle,
                name -> builder.sslContext(bundles.get().getBundle(name).createSslContext()));
    }

    private static void notBoth(String name, Object value, String otherName, Object otherValue) {
        MutuallyExclusiveConfigurationPropertiesException.throwIfMultipleNonNullValuesIn(values -> {
            values.put(name, value);
            values.put(otherName, otherValue);
        });
    }

    private static <T> void set(String name, T value, Consumer<T> setter) {
        try {
            if (value != null) {
                setter.accept(value);
            }
        } catch (IllegalArgumentException | NoSuchSslBundleException e) {
            throw new InvalidConfigurationPropertyValueException(name, value, e.getMessage());
        }
    }

    /** Spring Boot's report of an invalid value would print the value. */
    private static <T> void setSecret(String name, T value, Consumer<T> setter) {
        try {
            if (value != null) {
                setter.accept(value);
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + " is invalid: " + e.getMessage(), e);
        }
    }
}
