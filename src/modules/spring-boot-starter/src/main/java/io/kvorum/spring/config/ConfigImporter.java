package io.kvorum.spring.config;

import io.kvorum.api.Kvorum;
import io.kvorum.api.KvorumBuilder;
import io.kvorum.api.KvorumException;
import io.kvorum.api.UnavailableException;
import io.kvorum.spring.ClientProperties;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.logging.DeferredLog;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;

/** Reads the imported keys when the application starts. */
final class ConfigImporter implements ApplicationListener<SpringApplicationEvent>, Ordered {
    private final DeferredLog log = new DeferredLog();

    /** After the files are loaded, and before logging reads its levels. */
    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER - 1;
    }

    @Override
    public void onApplicationEvent(SpringApplicationEvent event) {
        if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
            importInto(prepared.getEnvironment());
        } else if (event instanceof ApplicationContextInitializedEvent || event instanceof ApplicationFailedEvent) {
            log.replayTo(ConfigImporter.class);
        }
    }

    private void importInto(ConfigurableEnvironment environment) {
        MutablePropertySources sources = environment.getPropertySources();
        List<ConfigLocations.Placeholder> placeholders = sources.stream()
                .filter(ConfigLocations.Placeholder.class::isInstance)
                .map(ConfigLocations.Placeholder.class::cast)
                .toList();
        if (placeholders.isEmpty()) {
            return;
        }
        KvorumBuilder cluster = ClientProperties.toBuilder(environment);
        placeholders.forEach(
                place -> sources.addBefore(place.getName(), new ImportedProperties(place.resource, cluster, Map.of())));
        var imports = ImportedProperties.byImport(ImportedProperties.allIn(environment));
        try (Kvorum kv = cluster.build()) {
            imports.forEach((location, prefixes) ->
                    read(kv, location, prefixes).forEach(source -> sources.replace(source.getName(), source)));
        }
        Decryption.repeat(environment);
    }

    /** All prefixes of an import or none, because the general values may be wrong without those of a profile. */
    private List<ImportedProperties> read(Kvorum kv, ConfigDataLocation location, List<ImportedProperties> prefixes) {
        List<String> names =
                prefixes.stream().map(source -> source.resource.prefix).toList();
        String problem;
        try {
            List<ImportedProperties> read =
                    prefixes.stream().map(source -> source.read(kv)).toList();
            if (!ImportedProperties.areEmpty(read)) {
                return read;
            }
            problem = "No keys were found under \"" + String.join("\" or \"", names) + "\"";
        } catch (UnavailableException e) {
            problem = e.getMessage() + ". Check kvorum.endpoints";
        } catch (KvorumException e) {
            problem = e.getMessage() + ". Make sure that the account has permission to read \""
                    + String.join("\" and \"", names) + "\", and that kvorum.endpoints is correct";
        }
        if (!location.isOptional()) {
            throw new IllegalStateException(location + " cannot be imported. " + problem
                    + ". To make the import optional, use \"optional:" + location + "\"");
        }
        log.warn("Starting without the import \"" + location + "\", which could not be loaded. " + problem);
        return List.of();
    }
}
