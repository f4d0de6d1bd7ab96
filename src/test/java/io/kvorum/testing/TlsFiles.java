package io.kvorum.testing;

import io.kvorum.runtime.FileWatch;
import io.kvorum.tls.NodeCertificates;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.handler.ssl.SslProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A fixture for one node's {@link NodeCertificates}. They are reloaded from their files only when the test polls {@link #watch}. */
public final class TlsFiles {
    public final FileWatch watch = new FileWatch();
    public final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    public final ManualClock clock = new ManualClock();

    /** The renewals that the certificates have reported, oldest first. */
    public final List<String> renewals = new ArrayList<>();

    public final NodeCertificates certificates;

    /** @param settings the node's settings, in the syntax of {@link Configs#of} */
    public TlsFiles(SslProvider engine, List<String> settings, String... overrides) {
        // The JDK validates certificates against the real time, so start there. The clock need not advance, because
        // test certificates are backdated by a month.
        clock.setWallMillis(System.currentTimeMillis());
        certificates = new NodeCertificates(
                Configs.of(
                        Stream.concat(settings.stream(), Stream.of(overrides)).toArray(String[]::new)),
                clock,
                renewals::add);
        certificates.watch(watch, engine, meters);
    }
}
