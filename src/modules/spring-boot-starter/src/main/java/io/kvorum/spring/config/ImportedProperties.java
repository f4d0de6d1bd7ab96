package io.kvorum.spring.config;

import io.kvorum.api.Entry;
import io.kvorum.api.Kvorum;
import io.kvorum.api.KvorumBuilder;
import io.kvorum.api.ListOptions;
import io.kvorum.api.Page;
import io.kvorum.api.RejectedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.Assert;

/** The keys with one prefix as properties. Immutable, because Spring Boot caches the names of a property source. */
final class ImportedProperties extends MapPropertySource {
    private static final List<String> READ_BEFORE_IMPORT = List.of("spring.config.", "spring.profiles.");

    final ConfigResource resource;

    /** Builds a client of the cluster that the keys came from. The application's client may use another, as in a test. */
    final KvorumBuilder cluster;

    ImportedProperties(ConfigResource resource, KvorumBuilder cluster, Map<String, Object> properties) {
        super(resource.toString(), Collections.unmodifiableMap(properties));
        this.resource = resource;
        this.cluster = cluster;
    }

    static List<ImportedProperties> allIn(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(ImportedProperties.class::isInstance)
                .map(ImportedProperties.class::cast)
                .toList();
    }

    static Map<ConfigDataLocation, List<ImportedProperties>> byImport(List<ImportedProperties> sources) {
        return sources.stream()
                .collect(Collectors.groupingBy(
                        source -> source.resource.location, LinkedHashMap::new, Collectors.toList()));
    }

    static boolean areEmpty(List<ImportedProperties> sources) {
        return sources.stream().allMatch(source -> source.getSource().isEmpty());
    }

    /**
     * Reads the imports of a running application again. An optional import that the account may not read stays as it is.
     *
     * @param wasDeleted whether a prefix is empty because its keys were deleted, as opposed to lost
     */
    static List<ImportedProperties> reread(
            List<ImportedProperties> sources, Kvorum kv, Predicate<ConfigResource> wasDeleted) {
        List<ImportedProperties> all = new ArrayList<>();
        byImport(sources).forEach((location, before) -> {
            try {
                List<ImportedProperties> read =
                        before.stream().map(source -> source.read(kv)).toList();
                boolean mayBeEmpty = location.isOptional()
                        && before.stream()
                                .allMatch(source -> source.getSource().isEmpty() || wasDeleted.test(source.resource));
                if (areEmpty(read) && !mayBeEmpty) {
                    throw new EmptyImportException(location);
                }
                all.addAll(read);
            } catch (RejectedException e) {
                if (!location.isOptional()) {
                    throw e;
                }
                all.addAll(before);
            }
        });
        return all;
    }

    static final class EmptyImportException extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        EmptyImportException(ConfigDataLocation location) {
            super(location + " no longer has any keys. Restore the keys from a backup, or write them again");
        }
    }

    /** The same prefix as the cluster has it now. It reads pages, because a stream of entries would wait longer than kvorum.timeout. */
    ImportedProperties read(Kvorum kv) {
        List<Entry> entries = new ArrayList<>();
        String after = null;
        do {
            // The client's own refusal would advise an option that an import does not have.
            Page page = kv.list(
                    ListOptions.prefix(resource.prefix).values().readableOnly().after(after));
            Assert.state(
                    !page.isPartial(),
                    () -> resource + " cannot be imported: permission denied for some keys. Grant the account the"
                            + " permission \"read:" + resource.prefix + "\"");
            entries.addAll(page.entries());
            after = page.next().orElse(null);
        } while (after != null);
        return with(entries);
    }

    ImportedProperties with(Collection<Entry> entries) {
        Map<String, Object> properties = new TreeMap<>();
        for (Entry entry : entries) {
            // A slash within brackets belongs to the key of a map.
            String property = entry.key().substring(resource.prefix.length()).replaceAll("/(?![^\\[]*])", ".");
            if (property.isEmpty()) {
                throw unusable(entry, "it has no property name after the prefix");
            }
            if (READ_BEFORE_IMPORT.stream().anyMatch(property::startsWith)) {
                throw unusable(
                        entry,
                        "Spring resolves profiles and spring.config.import before it loads keys from Kvorum. Set this"
                                + " property in the application's own configuration");
            }
            if (properties.put(property, text(entry)) != null) {
                throw unusable(
                        entry,
                        "another key maps to the same property (slashes are converted to dots). Delete one of the"
                                + " two keys");
            }
        }
        return new ImportedProperties(resource, cluster, properties);
    }

    private static String text(Entry entry) {
        try {
            return entry.text();
        } catch (IllegalArgumentException e) {
            throw unusable(entry, "its value is not UTF-8 text");
        } catch (IllegalStateException e) {
            throw unusable(entry, "it has conflicting values (siblings)");
        }
    }

    private static IllegalArgumentException unusable(Entry entry, String reason) {
        return new IllegalArgumentException("The key " + printable(entry.key()) + " cannot be imported: " + reason);
    }

    static String printable(Object text) {
        return text.toString().replaceAll("\\p{Cc}", "?");
    }

    Stream<String> namesThatDifferFrom(ImportedProperties other) {
        return Stream.concat(source.keySet().stream(), other.source.keySet().stream())
                .filter(property -> !Objects.equals(getProperty(property), other.getProperty(property)));
    }
}
