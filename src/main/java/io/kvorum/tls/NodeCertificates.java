package io.kvorum.tls;

import io.kvorum.config.KvorumConfig;
import io.kvorum.config.TlsConfig;
import io.kvorum.port.Clock;
import io.kvorum.runtime.FileWatch;
import io.kvorum.runtime.NamedFile;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.handler.ssl.SslProvider;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's current TLS credentials, reloaded when the files in the {@code tls} section change. Callable from any thread. */
public final class NodeCertificates implements Supplier<NodeCredentials> {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);
    private static final Duration REMINDER = Duration.ofDays(1);

    private final KvorumConfig config;
    private final Clock clock;
    private final Consumer<String> renewed;
    private final NamedFile certificateFile;
    private final NamedFile keyFile;
    private final NamedFile clusterFile;
    private final NamedFile clientsFile;
    private final List<NamedFile> files;
    private volatile NodeCredentials inForce;
    private Instant warnedAt = Instant.MIN;
    private List<String> warned = List.of();

    /** @param renewed receives a description of the new certificates after each change */
    public NodeCertificates(KvorumConfig config, Clock clock, Consumer<String> renewed) {
        this.config = config;
        this.clock = clock;
        this.renewed = renewed;
        TlsConfig tls = config.tls();
        this.certificateFile = named("tls.certificateFile", tls.certificateFile());
        this.keyFile = NamedFile.secret("tls.keyFile", tls.keyFile());
        this.clusterFile = named("tls.authoritiesFile", tls.authoritiesFile());
        this.clientsFile = named("tls.clientAuthoritiesFile", tls.clientAuthoritiesFile());
        this.files = Stream.of(certificateFile, keyFile, clusterFile, clientsFile)
                .filter(Objects::nonNull)
                .toList();
    }

    private static NamedFile named(String setting, String path) {
        return path == null ? null : NamedFile.open(setting, path);
    }

    /**
     * Reads the files, now and whenever they change. Blocks.
     *
     * @throws IllegalArgumentException if they are unusable now
     */
    public void watch(FileWatch watch, SslProvider engine, MeterRegistry meters) {
        watch.add(files, texts -> take(texts, engine));
        for (NamedFile file : held().keySet()) {
            show(meters, file.name(), () -> secondsLeft(file), () -> expiring(file));
        }
    }

    /** Registers the expiry metrics on a node without TLS, so that every metric that an alert uses exists from the start. */
    public static void showNone(MeterRegistry meters) {
        show(meters, "none", () -> Double.POSITIVE_INFINITY, () -> 0);
    }

    private static void show(
            MeterRegistry meters, String file, Supplier<Number> secondsLeft, Supplier<Number> expiring) {
        Gauge.builder("kvorum.tls.expiry", secondsLeft)
                .description("Time until the earliest certificate expiry, per file")
                .baseUnit("seconds")
                .tag("file", file)
                .register(meters);
        Gauge.builder("kvorum.tls.expiring", expiring)
                .description("Expired or soon-to-expire certificates in each TLS file")
                .tag("file", file)
                .register(meters);
    }

    @Override
    public NodeCredentials get() {
        return inForce;
    }

    private synchronized void take(List<String> texts, SslProvider engine) {
        CertifiedKey identity = CertifiedKey.read(certificateFile, texts.get(0), keyFile, texts.get(1));
        Authorities authorities =
                new Authorities(authorities(clusterFile, texts), authorities(clientsFile, texts), now());
        CertificateFaults faults = new CertificateFaults(config, identity, authorities);
        NodeCredentials before = inForce;
        if (before != null) {
            requireNoWorse(identity, faults, before);
        }
        inForce = new NodeCredentials(identity, authorities, engine);
        if (before == null) {
            LOG.info(
                    "TLS is enabled (tls.mode={}, provided by {}): {}",
                    config.tls().mode().name().toLowerCase(Locale.ROOT),
                    engine == SslProvider.JDK ? "the JDK" : "BoringSSL",
                    description());
        } else {
            renewed.accept(description());
        }
        faults.all()
                .forEach(fault -> LOG.warn(
                        "Clients and peers may reject the certificate {} in tls.certificateFile: {}",
                        inForce.describeOwn(),
                        faults.describe(List.of(fault))));
        warnedAt = Instant.MIN;
        checkDates();
    }

    /**
     * Rejects new files that are worse than the current ones. Each poll checks them again, because the new certificate may become valid or
     * the current one may expire.
     */
    private void requireNoWorse(CertifiedKey next, CertificateFaults faults, NodeCredentials before) {
        X509Certificate old = before.identity().certificate();
        boolean isRenewal = !next.certificate().equals(old);
        if (isRenewal) {
            CertificateWarnings.whyNotValid(next.certificate(), now()).ifPresent(fault -> {
                throw certificateFile.unusable("the new certificate " + fault);
            });
        }
        List<String> worse = faults.beyond(new CertificateFaults(config, before.identity(), before.authorities()));
        if (worse.isEmpty() || CertificateWarnings.whyNotValid(old, now()).isPresent()) {
            return;
        }
        String rejection =
                Certificates.describe(next.certificate()) + " would be rejected because " + faults.describe(worse);
        throw isRenewal
                ? certificateFile.unusable("the new certificate " + rejection)
                : new IllegalArgumentException("With the new CAs, this node's certificate " + rejection);
    }

    private List<X509Certificate> authorities(NamedFile file, List<String> texts) {
        return file == null ? List.of() : Pem.certificates(file, texts.get(files.indexOf(file)));
    }

    /**
     * Stops trusting expired CAs, and warns of certificates that expire soon. Warnings are logged when they change, and otherwise once a
     * day. Call this every second.
     */
    public synchronized void checkDates() {
        Instant now = now();
        inForce = inForce.at(now);
        List<String> warnings = new ArrayList<>();
        held().forEach((file, certificates) -> certificates.forEach(certificate ->
                CertificateWarnings.ofTime(file, certificate, now).ifPresent(warnings::add)));
        if (!warnings.equals(warned) || !now.isBefore(warnedAt.plus(REMINDER))) {
            warned = warnings;
            warnedAt = now;
            warnings.forEach(LOG::warn);
        }
    }

    private long expiring(NamedFile file) {
        return held().get(file).stream()
                .filter(certificate -> CertificateWarnings.isExpiring(certificate, now()))
                .count();
    }

    private long secondsLeft(NamedFile file) {
        return Duration.between(now(), firstEnd(held().get(file))).toSeconds();
    }

    private static Instant firstEnd(List<X509Certificate> certificates) {
        return Collections.min(certificates.stream().map(Certificates::end).toList());
    }

    private String description() {
        return held().entrySet().stream()
                .map(file -> file.getKey().name() + " contains "
                        + file.getValue().stream().map(Certificates::describe).collect(Collectors.joining(" and "))
                        + (file.getValue().size() == 1 ? ", valid until " : ", all valid until at least ")
                        + firstEnd(file.getValue()))
                .collect(Collectors.joining("; "));
    }

    private Map<NamedFile, List<X509Certificate>> held() {
        NodeCredentials credentials = inForce;
        Map<NamedFile, List<X509Certificate>> held = new LinkedHashMap<>();
        held.put(certificateFile, credentials.identity().chain());
        held.put(clusterFile, credentials.authorities().ofCluster());
        held.put(clientsFile, credentials.authorities().ofClients());
        held.values().removeIf(List::isEmpty);
        return held;
    }

    private Instant now() {
        return Instant.ofEpochMilli(clock.wallMillis());
    }
}
