package io.kvorum.testing;

import io.kvorum.runtime.FileWatch;
import io.kvorum.tls.NodeCertificates;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.handler.ssl.SslProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The certificates of one node, read from files when the test says so. */
public final class TlsFiles {
    public final FileWatch watch = new FileWatch();
    public final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    public final ManualClock clock = new ManualClock();
    public final List<String> renewals = new ArrayList<>();
    public final NodeCertificates certificates;

    /** @param settings as {@link Configs#of} takes them */
    public TlsFiles(SslProvider engine, List<String> settings, String... more) {
        // The JDK checks certificates by the real time. A clock that stands still is no hindrance, for they began a
        // month ago.
        clock.setWallMillis(System.currentTimeMillis());
        certificates = new NodeCertificates(
                Configs.of(Stream.concat(settings.stream(), Stream.of(more)).toArray(String[]::new)),
                clock,
                renewals::add);
        certificates.watch(watch, engine, meters);
    }
}
