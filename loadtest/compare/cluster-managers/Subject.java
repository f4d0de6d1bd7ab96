import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import io.kvorum.vertx.cluster.KvorumClusterManager;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.spi.cluster.hazelcast.ConfigUtil;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster manager with the three store nodes that hold its data. Its main method runs a member, or a store node of Hazelcast. */
final class Subject {
    private static final String READY = "is ready";

    final List<Process> storeNodes = new ArrayList<>();
    private final String name;
    private final String endpoints;
    private final List<Process> processes = new ArrayList<>();
    private Path directory;

    private Subject(String name, String endpoints) {
        this.name = name;
        this.endpoints = endpoints;
    }

    public static void main(String[] arguments) {
        Subject subject = new Subject(arguments[0], arguments[1]);
        if (arguments.length > 2) {
            Hazelcast.newHazelcastInstance(subject.hazelcast(Integer.parseInt(arguments[2])));
            System.out.println("The node " + READY);
            return;
        }
        long began = System.nanoTime();
        Vertx vertx = subject.join(subject.manager());
        long millis = (System.nanoTime() - began) / 1_000_000;
        vertx.eventBus()
                .consumer("echo", message -> message.reply(millis))
                .completion()
                .await();
        System.out.println("The member " + READY);
    }

    /** Starts the store nodes. They and the members end with this JVM. */
    static Subject start(String name) throws IOException, InterruptedException {
        if (!List.of("kvorum", "hazelcast").contains(name)) {
            throw new IllegalArgumentException("Expected kvorum, hazelcast or scale, got " + name);
        }
        List<Integer> ports = freePorts(3);
        Subject subject = new Subject(
                name, ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
        subject.directory = Files.createTempDirectory(Path.of("target"), "cluster-managers");
        Runtime.getRuntime().addShutdownHook(new Thread(subject::stop));
        for (int i = 0; i < 3; i++) {
            int own = i;
            String peers = IntStream.range(0, 3)
                    .filter(other -> other != own)
                    .mapToObj(other -> "node" + other + "=127.0.0.1:" + ports.get(other))
                    .collect(Collectors.joining(","));
            subject.storeNodes.add(
                    name.equals("kvorum")
                            ? subject.java(
                                    "@deploy/jvm.options",
                                    "-Xmx1g",
                                    "-jar",
                                    "target/kvorum.jar",
                                    "server",
                                    "--id",
                                    "node" + i,
                                    "--addr",
                                    "127.0.0.1:" + ports.get(i),
                                    "--data-dir",
                                    subject.directory.toString(),
                                    "--peers",
                                    peers)
                            : subject.self(ports.get(i).toString()));
            // Hazelcast's nodes would otherwise found a cluster each, and merge minutes later.
            if (name.equals("hazelcast")) {
                subject.awaitReady(subject.storeNodes.get(i));
            }
        }
        for (Process node : subject.storeNodes) {
            subject.awaitReady(node);
        }
        return subject;
    }

    /** A member in a process of its own, which answers at the address "echo" with the milliseconds that it took to join. */
    Process startMember() throws IOException, InterruptedException {
        Process member = self();
        awaitReady(member);
        return member;
    }

    ClusterManager manager() {
        return name.equals("kvorum")
                ? new KvorumClusterManager(JsonObject.of("endpoints", endpoints))
                : new HazelcastClusterManager(hazelcast(freePorts(1).get(0)).setLiteMember(true));
    }

    Vertx join(ClusterManager manager) {
        VertxOptions options = new VertxOptions().setEventLoopPoolSize(2);
        options.getEventBusOptions().setHost("127.0.0.1");
        return Vertx.builder()
                .with(options)
                .withClusterManager(manager)
                .buildClustered()
                .await();
    }

    /** The defaults of vertx-hazelcast, confined to loopback. */
    private Config hazelcast(int port) {
        Config config = ConfigUtil.loadConfig()
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty("hazelcast.logging.type", "none");
        config.getNetworkConfig().setPort(port).setPortAutoIncrement(false);
        config.getNetworkConfig().getInterfaces().setEnabled(true).setInterfaces(List.of("127.0.0.1"));
        config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
        config.getNetworkConfig().getJoin().getMulticastConfig().setEnabled(false);
        config.getNetworkConfig().getJoin().getTcpIpConfig().setEnabled(true).setMembers(List.of(endpoints.split(",")));
        return config;
    }

    private Process self(String... more) throws IOException {
        return java(Stream.concat(
                        Stream.of("-Xmx1g", "-cp", System.getProperty("java.class.path"), "Subject", name, endpoints),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    private Process java(String... arguments) throws IOException {
        Process process = new ProcessBuilder(
                        Stream.concat(Stream.of("java"), Stream.of(arguments)).toList())
                .redirectErrorStream(true)
                .redirectOutput(log(processes.size()).toFile())
                .start();
        processes.add(process);
        return process;
    }

    private Path log(int number) {
        return directory.resolve(number + ".log");
    }

    private void awaitReady(Process process) throws IOException, InterruptedException {
        Path log = log(processes.indexOf(process));
        for (int polls = 0; !Files.readString(log).contains(READY); polls++) {
            if (polls == 1_200 || process.waitFor(100, TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("A process did not start:\n" + Files.readString(log));
            }
        }
    }

    static void signal(String signal, List<Process> targets) throws IOException, InterruptedException {
        for (Process target : targets) {
            new ProcessBuilder("sh", "-c", "kill -" + signal + " " + target.pid())
                    .start()
                    .waitFor();
        }
    }

    private void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        } catch (IOException e) {
            System.err.println("Cannot delete " + directory + ": " + e);
        }
    }

    private static List<Integer> freePorts(int count) {
        if (count == 0) {
            return new ArrayList<>();
        }
        // Each socket stays open while the next is bound, so that no port comes twice.
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<Integer> ports = freePorts(count - 1);
            ports.add(socket.getLocalPort());
            return ports;
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
