package io.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Configs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IneffectiveSettingsTest {
    private static final String TLS = "tls.mode=required tls.certificateFile=c tls.keyFile=k";

    private static KvorumConfig config(String settings) {
        return Configs.of(settings.replace("TLS", TLS).split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            storage.cacheBytes=99000000              | storage.cacheBytes has        | storage.engine=disk
            storage.memoryBytes=9Mi storage.engine=disk | storage.memoryBytes has    | storage.engine=memory
            wal.fsyncIntervalMs=5                    | wal.fsyncIntervalMs has       | wal.fsync=interval
            limits.siblings=5                        | limits.siblings has           | conflicts=siblings
            limits.watchBytes=9000 limits.followers=0 | limits.watchBytes has        | limits.followers=1
            cluster.founders=majority cluster.join=a:1 | cluster.founders has          | cluster.join=
            log.slowMs=5 log.level=error             | log.slowMs has                | log.level=warn
            log.keys=all log.requests=none log.slowMs=0 | log.keys has               | log.slowMs=1
            tls.certificateFile=c tls.keyFile=k      | tls.certificateFile and tls.keyFile have | tls.mode=optional
            tls.authoritiesFile=a tls.nodeCommonName=n | tls.authoritiesFile and tls.nodeCommonName have | TLS
            tls.clientAuthoritiesFile=a              | tls.clientAuthoritiesFile has | TLS access.accountsFile=a
            TLS tls.clientAuthoritiesFile=a          | tls.clientAuthoritiesFile has | access.accountsFile=a
            jwt.audience=a                           | jwt.audience has              | jwt.keysFile=k jwt.issuer=i
            jwt.rightsClaim=roles                    | jwt.rightsClaim has           | jwt.keysFile=k jwt.issuer=i jwt.audience=a
            http.port=-1 access.accountsFile=a       | access.accountsFile has       | http.port=0
            """)
    void a_setting_is_reported_until_it_has_an_effect(String settings, String subject, String remedy) {
        assertThat(config(settings).warnings()).singleElement().asString().startsWith(subject + " no effect because");
        assertThat(IneffectiveSettings.of(config(settings + " " + remedy))).isEmpty();
    }

    @Test
    void a_file_that_spells_out_the_defaults_sets_nothing() {
        KvorumConfig config = ConfigLoader.fromJson(Configs.of("http.port=-1").toJson());

        assertThat(config.warnings()).isEmpty();
        assertThat(IneffectiveSettings.whenEmbedded(config)).isEmpty();
    }

    @Test
    void the_log_and_the_transport_are_ignored_only_by_an_embedded_node() {
        KvorumConfig config = config("log.level=debug log.format=json http.transport=epoll");

        assertThat(config.warnings()).isEmpty();
        assertThat(IneffectiveSettings.whenEmbedded(config))
                .satisfiesExactly(
                        log -> assertThat(log).startsWith("log.level and log.format have no effect"),
                        transport -> assertThat(transport).startsWith("http.transport has no effect"));
    }
}
