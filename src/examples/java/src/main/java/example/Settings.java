package example;

import io.kvorum.api.Kvorum;
import io.kvorum.api.Mirror;
import io.kvorum.api.WatchOptions;
import java.util.function.Consumer;

/** Configuration that every server reads from its own memory. */
final class Settings implements AutoCloseable {
    private final Mirror settings;

    Settings(Kvorum kv, Consumer<String> changed) {
        WatchOptions evenIfDown = WatchOptions.prefix("settings/").optional();
        settings = kv.mirror(evenIfDown).onChange((key, entry) -> changed.accept(key));
    }

    boolean isOn(String feature) {
        return settings.get("settings/" + feature).map("true"::equals).orElse(false);
    }

    @Override
    public void close() {
        settings.close();
    }
}
