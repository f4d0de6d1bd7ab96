package io.kvorum.spring.config;

import java.util.List;
import java.util.Map;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.core.env.MapPropertySource;

/** Resolves an import to its prefixes, and gives each an empty property source that marks its precedence. */
final class ConfigLocations implements ConfigDataLocationResolver<ConfigResource>, ConfigDataLoader<ConfigResource> {
    static final String SCHEME = "kvorum:";

    static final class Placeholder extends MapPropertySource {
        final ConfigResource resource;

        Placeholder(ConfigResource resource) {
            super("Import of " + resource, Map.of());
            this.resource = resource;
        }
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(SCHEME);
    }

    @Override
    public List<ConfigResource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of(new ConfigResource(location, folder(location) + "/", false));
    }

    /** Leaves out the profile "default", or every account would need a permission for a prefix that nobody asked for. */
    @Override
    public List<ConfigResource> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        return profiles.getAccepted().stream()
                .filter(profile -> !profile.equals("default"))
                .map(profile -> new ConfigResource(location, folder(location) + "," + profile + "/", true))
                .toList();
    }

    private static String folder(ConfigDataLocation location) {
        String folder = location.getNonPrefixedValue(SCHEME).replaceFirst("/$", "");
        if (folder.isBlank() || folder.startsWith("//") || folder.contains(";")) {
            throw new IllegalArgumentException("Invalid Kvorum import in spring.config.import:"
                    + " expected a single key prefix, such as kvorum:config/shop/. Separate multiple imports with"
                    + " commas. Node addresses belong in kvorum.endpoints");
        }
        return folder;
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, ConfigResource resource) {
        List<Placeholder> sources = List.of(new Placeholder(resource));
        return resource.isOfProfile
                ? new ConfigData(sources, ConfigData.Option.PROFILE_SPECIFIC)
                : new ConfigData(sources);
    }
}
