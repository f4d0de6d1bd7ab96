package io.kvorum;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/** The rules that keep the core pure and every file readable. Each package-info states its own. */
class ArchitectureTest {
    /** From the ground up: a package may import the ones before it, and no other. */
    private static final List<String> PACKAGES = List.of(
            "failure",
            "text",
            "json",
            "port",
            "version",
            "paxos",
            "ring",
            "quorum",
            "request",
            "access",
            "cluster",
            "storage",
            "replication",
            "config",
            "runtime",
            "bus",
            "tls",
            "protocol",
            "peer",
            "gateway",
            "http",
            "node",
            "client",
            "recipe",
            "embed",
            "cli");

    private static final Pattern GLOBAL_MAPPER =
            Pattern.compile("io\\.vertx\\.(core\\.json\\.(Json|jackson\\.DatabindCodec)\\."
                    + "|core\\.json\\.Json(Object|Array)\\.(encode|toString|\\w+Buffer|map|<init>\\(.*(String|Buffer)\\))"
                    + "|core\\.buffer\\.Buffer\\.toJson"
                    + "|ext\\.web\\.[\\w.]+\\.(json|asJson|asPojo|bodyAsJson|sendJson))");

    private static final Pattern MAPPER_CALLS =
            Pattern.compile("com\\.fasterxml\\.jackson\\.databind\\.|io\\.kvorum\\.runtime\\.ApplicationJson\\.|"
                    + GLOBAL_MAPPER.pattern());

    private static final List<String> PURE = PACKAGES.subList(0, PACKAGES.indexOf("replication"));
    private static final List<String> DETERMINISTIC = PACKAGES.subList(0, PACKAGES.indexOf("replication") + 1);

    private static final Set<String> FUTURES = Set.of(
            "io.vertx.core.AsyncResult",
            "io.vertx.core.Completable",
            "io.vertx.core.CompositeFuture",
            "io.vertx.core.Future",
            "io.vertx.core.Handler",
            "io.vertx.core.Promise");

    /** Threads, the network, the disk and chance, by name; ports stand for each of them. */
    private static final Pattern WORLD = Pattern.compile("java\\.net\\..*"
            + "|java\\.nio\\.(file|channels)\\..*"
            + "|java\\.io\\.(File|RandomAccess).*"
            + "|java\\.lang\\.(Thread.*|Process.*|Runtime)"
            + "|java\\.util\\.concurrent\\.(locks\\..*|.*(Executor|ForkJoin|Future|Completion|Thread|Queue|Deque).*"
            + "|CountDownLatch|CyclicBarrier|Exchanger|Phaser|Semaphore)"
            + "|java\\.util\\.(Timer.*|Random|SplittableRandom)"
            + "|java\\.util\\.random\\..*"
            + "|java\\.security\\.SecureRandom");

    private static final String CLIENT = "io.kvorum.client";
    private static final String CLIENT_INTERNALS = CLIENT + ".*..";

    private static final Pattern PACKAGE_LINE = Pattern.compile("^package ([\\w.]+);", Pattern.MULTILINE);
    private static final Pattern IMPORT_LINE =
            Pattern.compile("^import (?:static )?(io\\.kvorum[a-z0-9.]*)\\.[A-Z*]", Pattern.MULTILINE);

    private static final Path PROJECT = Path.of(System.getProperty("basedir", "."));

    private static final int LONGEST_METHOD = 60;

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.kvorum");

    private static String[] packages(List<String> names) {
        return names.stream().map(name -> "io.kvorum." + name + "..").toArray(String[]::new);
    }

    private static DescribedPredicate<JavaClass> named(String description, Pattern pattern) {
        return describe(description, type -> pattern.matcher(type.getFullName()).matches());
    }

    private static DescribedPredicate<JavaAccess<?>> callTo(String description, Pattern pattern) {
        return describe(description, call -> pattern.matcher(call.getTargetOwner()
                                .getFullName() + "." + call.getTarget().getName())
                .matches());
    }

    @Test
    void every_class_lives_in_a_known_package() {
        classes()
                .that()
                .doNotHaveSimpleName("package-info")
                .should()
                .resideInAnyPackage(packages(PACKAGES))
                .check(CLASSES);
    }

    @Test
    void a_package_imports_only_the_packages_before_it() {
        for (int i = 0; i < PACKAGES.size() - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage("io.kvorum." + PACKAGES.get(i) + "..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(packages(PACKAGES.subList(i + 1, PACKAGES.size())))
                    .allowEmptyShould(true)
                    .check(CLASSES);
        }
    }

    @Test
    void top_level_packages_form_no_cycle() {
        slices().matching("io.kvorum.(*)..").should().beFreeOfCycles().check(CLASSES);
    }

    /**
     * Released names keep both ends of the client in one package: the entry points, which call its subpackages, and the options and
     * results, which these use. Calls from that package into its subpackages therefore do not count.
     */
    @Test
    void subpackages_form_no_cycle() {
        slices().matching("io.kvorum.(**)")
                .should()
                .beFreeOfCycles()
                .ignoreDependency(resideInAPackage(CLIENT), resideInAPackage(CLIENT_INTERNALS))
                .check(CLASSES);
    }

    /** ArchUnit reads bytecode, which has no trace of an import for a Javadoc link or for a constant that the compiler inlined. */
    @Test
    void import_lines_form_no_cycle() throws IOException {
        Map<String, Map<String, String>> imports = importsByPackage();
        assertThat(imports).as("packages looked at").hasSizeGreaterThan(PACKAGES.size());
        Set<String> acyclic = new HashSet<>();
        for (String start : imports.keySet()) {
            requireNoCycle(start, imports, new LinkedHashMap<>(), acyclic);
        }
    }

    /** For each package, the other packages that it imports, each with one file that does so. */
    private static Map<String, Map<String, String>> importsByPackage() throws IOException {
        Map<String, Map<String, String>> imports = new TreeMap<>();
        for (Path file : sources()) {
            String text = Files.readString(file);
            String from = packageOf(text);
            Map<String, String> imported = imports.computeIfAbsent(from, name -> new TreeMap<>());
            IMPORT_LINE
                    .matcher(text)
                    .results()
                    .map(line -> line.group(1))
                    .filter(to -> !to.equals(from) && !(from.equals(CLIENT) && to.startsWith(CLIENT + ".")))
                    .forEach(to -> imported.put(to, file.getFileName().toString()));
        }
        return imports;
    }

    /** Searches depth first. {@code path} maps each package on the way to the import by which the search left it. */
    private static void requireNoCycle(
            String from, Map<String, Map<String, String>> imports, Map<String, String> path, Set<String> acyclic) {
        assertThat(path).as("imports that lead back to %s", from).doesNotContainKey(from);
        if (acyclic.contains(from)) {
            return;
        }
        imports.getOrDefault(from, Map.of()).forEach((to, file) -> {
            path.put(from, file + " imports " + to);
            requireNoCycle(to, imports, path, acyclic);
        });
        path.remove(from);
        acyclic.add(from);
    }

    /** {@code StorageEngine.store()} is for reading: a change that bypassed the engine would be missing from the log. */
    @Test
    void only_the_storage_package_changes_a_store() {
        Pattern changes = Pattern.compile("io\\.kvorum\\.storage\\.\\w+\\.\\w*Store\\.(put.*|merge.*|remove)");
        noClasses()
                .that()
                .resideOutsideOfPackage("io.kvorum.storage..")
                .should()
                .accessTargetWhere(callTo("a change of a store", changes))
                .check(CLASSES);
    }

    @Test
    void only_the_client_uses_its_subpackages() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.kvorum.client..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(CLIENT_INTERNALS)
                .check(CLASSES);
    }

    @Test
    void the_coordinator_reaches_the_nodes_own_storage_by_one_class() {
        noClasses()
                .that()
                .resideInAPackage("io.kvorum.peer..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.kvorum.bus..")
                .check(CLASSES);
        noClasses()
                .that()
                .resideInAPackage("io.kvorum.node..")
                .and()
                .doNotHaveSimpleName("OwnStorage")
                .and()
                .haveNameNotMatching(".*\\.(Storage|StoreWalks|Snapshot).*")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("io\\.kvorum\\.bus\\.StorageMessages.*")
                .check(CLASSES);
    }

    @Test
    void a_front_loop_reads_what_the_home_loop_publishes_and_asks_for_all_else_over_the_event_bus() {
        Pattern ofHomeLoop = Pattern.compile("io\\.kvorum\\."
                + "(node\\.([a-z]+\\.)?((Coordinator|Home|Request|Storage)(Service|Verticle)|OwnStorage)|peer\\.Peers"
                + "|replication\\.(PaxosCoordinator|[a-z]+)|storage)\\..*");
        Pattern published = Pattern.compile(".*\\.(CoordinatorService\\.(members|peers|paxos|storage)"
                + "|Members\\.(levels|startup)|LevelMonitor\\.levels|StartupGate\\.(isOver|requireOpen)"
                + "|Peers\\.(settings|link|isLearning|reportsTopology|noteResponse)"
                + "|PaxosCoordinator\\.requirePossible|OwnStorage\\.onFrontLoop)");
        noClasses()
                .that()
                .haveNameMatching(
                        "io\\.kvorum\\.(node|peer)\\.([a-z]+\\.)?(Front|HomeLoop|HomeLoopPaxos|HttpVerticle).*")
                .should()
                .accessTargetWhere(callTo("state of the home loop", ofHomeLoop)
                        .and(DescribedPredicate.not(callTo("published for all threads", published))))
                .check(CLASSES);
    }

    /** A verticle enters its own context, and {@code Node} the one in which it deploys them. */
    @Test
    void no_part_of_a_node_sends_tasks_to_another_verticle() {
        noClasses()
                .that()
                .resideInAnyPackage(packages(List.of("peer", "gateway", "http", "node")))
                .and()
                .haveNameNotMatching("io\\.kvorum\\.node\\.(Node|\\w+Verticle)")
                .should()
                .accessTargetWhere(callTo("a task for a context", Pattern.compile("io\\.vertx\\..*\\.runOnContext")))
                .check(CLASSES);
        noMethods()
                .that()
                .areDeclaredInClassesThat()
                .haveNameMatching("io\\.kvorum\\.node\\..+(Service|Verticle)")
                .should()
                .haveRawReturnType(
                        named("a way onto their loop", Pattern.compile(".*(Scheduler|Context|Executor|Ports)")))
                .andShould()
                .notBePrivate()
                .check(CLASSES);
    }

    @Test
    void only_placement_makes_rings() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(Placement.class)
                .should()
                .accessTargetWhere(describe(
                        "a constructor of Ring",
                        access -> access.getTargetOwner().isEquivalentTo(Ring.class)
                                && access.getName().equals(JavaConstructor.CONSTRUCTOR_NAME)))
                .check(CLASSES);
    }

    @Test
    void only_the_gateway_checks_rights_to_keys() {
        Pattern checks = Pattern.compile(
                "io\\.kvorum\\.access\\."
                        + "(Caller\\.(require|requireSight|requireAllUnder|listable)|Rights\\.(mayRead|mayWrite|readableUnder))");
        noClasses()
                .that()
                .resideOutsideOfPackages("io.kvorum.access", "io.kvorum.gateway")
                .should()
                .accessTargetWhere(callTo("a check of rights to keys", checks))
                .check(CLASSES);
    }

    @Test
    void no_route_passes_the_gateway_by() {
        noClasses()
                .that()
                .resideInAnyPackage("io.kvorum.http..", "io.kvorum.gateway..")
                .and()
                .haveNameNotMatching("io\\.kvorum\\.gateway\\.(Gateway|ListWalk|ServedWatch)")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(
                        "io\\.kvorum\\.bus\\.CoordinatorMessages\\$(Read|Write|Explain|ListKeys|Follow|NextEvents)")
                .check(CLASSES);
    }

    @Test
    void the_gateway_knows_nothing_of_http() {
        noClasses()
                .that()
                .resideInAPackage("io.kvorum.gateway..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.vertx.core.http..", "io.vertx.ext.web..", "io.netty.handler..")
                .check(CLASSES);
    }

    /** The command line has its JVM to itself. {@code ConfigLoader} needs the mapper for the application's objects among settings. */
    @Test
    void the_global_mapper_converts_only_the_applications_objects() {
        noClasses()
                .that()
                .haveNameNotMatching("io\\.kvorum\\.(cli\\..*|runtime\\.ApplicationJson|config\\.ConfigLoader)")
                .should()
                .accessTargetWhere(describe("Vert.x's global mapper", access -> GLOBAL_MAPPER
                        .matcher(access.getTarget().getFullName())
                        .lookingAt()))
                .because("the application may have configured it; use PlainJson, or ApplicationJson for its objects")
                .check(CLASSES);
    }

    /** That module is compiled after this test, so its sources stand in. The other modules have a relocated Vert.x of their own. */
    @Test
    void the_cluster_manager_leaves_the_global_mapper_alone_too() throws IOException {
        Pattern calls = Pattern.compile(
                "\\bJson(\\.|::)|DatabindCodec|new JsonObject\\([^)]|\\.encode\\(\\)|Json(Object|Array)::encode"
                        + "|(\\.|::)(encodePrettily|toBuffer|mapTo|mapFrom|toJson(Object|Array|Value))\\b|\\.json\\(\\)");
        for (Path file : sources(PROJECT.resolve("src/modules/vertx-cluster-manager"))) {
            // The one use is for the application's own objects.
            assertThat(calls.matcher(Files.readString(file)).results().map(MatchResult::group))
                    .as("uses of the global mapper in %s", file.getFileName())
                    .hasSize(file.endsWith("ManagerJson.java") ? 1 : 0);
        }
    }

    @Test
    void no_call_between_nodes_or_over_http_loads_the_object_mapper() {
        noClasses()
                .that()
                .resideInAnyPackage("io.kvorum.protocol..", "io.kvorum.peer..", "io.kvorum.http..")
                .should()
                .accessTargetWhere(DescribedPredicate.describe("the object mapper", access -> MAPPER_CALLS
                        .matcher(access.getTarget().getFullName())
                        .lookingAt()))
                .because("loading it stalls an event loop; PlainJson does without")
                .check(CLASSES);
    }

    /** Any release of Vert.x may change these packages, so an upgrade should have few classes to review. */
    @Test
    void only_adapters_use_the_internals_of_vertx() {
        noClasses()
                .that()
                .haveNameNotMatching(
                        "io\\.kvorum\\.runtime\\.(Vertx(Consumers|Contexts|Deployments|Headers|Netty)|dns\\.(Vertx|Fresh)Names|WebRequests)")
                .and()
                .doNotHaveFullyQualifiedName("io.kvorum.tls.Pem")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.vertx..impl..", "io.vertx..internal..")
                .check(CLASSES);
    }

    @Test
    void pure_packages_know_nothing_of_vertx() {
        noClasses()
                .that()
                .resideInAnyPackage(packages(PURE))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.vertx..")
                .check(CLASSES);
    }

    @Test
    void replication_knows_only_the_futures_of_vertx() {
        noClasses()
                .that()
                .resideInAPackage("io.kvorum.replication..")
                .should()
                .dependOnClassesThat(describe(
                        "belong to Vert.x and are no futures",
                        type -> type.getPackageName().startsWith("io.vertx") && !FUTURES.contains(type.getFullName())))
                .allowEmptyShould(true)
                .check(CLASSES);
    }

    @Test
    void replication_never_waits_on_real_time() {
        noClasses()
                .that()
                .resideInAPackage("io.kvorum.replication..")
                .should()
                .callMethodWhere(callTo(
                        "Vert.x futures on real time or other threads",
                        Pattern.compile("io\\.vertx\\.core\\.Future\\.(timeout|await|(to|from)CompletionStage)")))
                .allowEmptyShould(true)
                .check(CLASSES);
    }

    @Test
    void threads_network_disk_and_chance_reach_the_core_through_ports_only() {
        noClasses()
                .that()
                .resideInAnyPackage(packages(DETERMINISTIC))
                .should()
                .dependOnClassesThat(named("are threads, network, disk or chance", WORLD))
                .check(CLASSES);
        noClasses()
                .that()
                .resideInAnyPackage(packages(DETERMINISTIC))
                .should()
                .callMethodWhere(callTo(
                        "chance", Pattern.compile("java\\.lang\\.Math\\.random|java\\.util\\.UUID\\.randomUUID")))
                .check(CLASSES);
    }

    @Test
    void the_time_is_read_in_one_class() {
        Pattern reading = Pattern.compile("java\\.lang\\.System\\.(currentTimeMillis|nanoTime)"
                + "|java\\.time\\.\\w+\\.now"
                + "|java\\.time\\.(Instant)?Clock\\.(system|tick).*");
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName("io.kvorum.runtime.SystemClock")
                .should()
                .callMethodWhere(callTo("the system's time", reading))
                .orShould()
                .callConstructor(java.util.Date.class)
                .check(CLASSES);
    }

    @Test
    void no_method_is_longer_than_60_lines() throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null,
                    files,
                    null,
                    List.of("-proc:none"),
                    null,
                    files.getJavaFileObjects(sources().toArray(Path[]::new)));
            SourcePositions positions = Trees.instance(task).getSourcePositions();
            int methods = 0;
            for (CompilationUnitTree unit : task.parse()) {
                methods += checkMethods(unit, positions);
            }
            assertThat(methods).as("methods looked at").isGreaterThan(1_000);
        }
    }

    private static int checkMethods(CompilationUnitTree unit, SourcePositions positions) {
        LineMap lines = unit.getLineMap();
        AtomicInteger seen = new AtomicInteger();
        new TreeScanner<Void, Void>() {
            @Override
            public Void visitMethod(MethodTree method, Void unused) {
                seen.incrementAndGet();
                long first = lines.getLineNumber(positions.getStartPosition(unit, method));
                long last = lines.getLineNumber(positions.getEndPosition(unit, method));
                assertThat(last - first + 1)
                        .as(
                                "lines of %s in %s",
                                method.getName(), unit.getSourceFile().getName())
                        .isLessThanOrEqualTo(LONGEST_METHOD);
                return super.visitMethod(method, null);
            }
        }.scan(unit, null);
        return seen.get();
    }

    @Test
    void every_package_states_its_rule() throws IOException {
        for (Path folder : sources().stream().map(Path::getParent).distinct().toList()) {
            Path info = folder.resolve("package-info.java");
            assertThat(info).exists();
            if (folder.getParent().endsWith("io/kvorum")) {
                assertThat(info).content().contains("Package rule:");
            }
        }
    }

    /** Covers the top-level classes of all modules. Released public classes cannot be renamed, so they do not count. */
    @Test
    void no_two_classes_share_a_name() throws IOException {
        Set<String> released = releasedClasses();
        Map<String, List<String>> packagesByName = new TreeMap<>();
        for (Path file : sourcesOfAllModules()) {
            String name = file.getFileName().toString().replace(".java", "");
            String itsPackage = packageOf(Files.readString(file));
            if (!name.equals("package-info") && !released.contains(itsPackage + "." + name)) {
                packagesByName.computeIfAbsent(name, any -> new ArrayList<>()).add(itsPackage);
            }
        }
        assertThat(packagesByName).as("classes looked at").containsKeys("Coordinator", "CallRunner");
        packagesByName.values().removeIf(packages -> packages.size() == 1);
        assertThat(packagesByName).as("class names in several packages").isEmpty();
    }

    private static Set<String> releasedClasses() throws IOException {
        Set<String> names = new HashSet<>();
        try (DirectoryStream<Path> lists =
                Files.newDirectoryStream(PROJECT.resolve("src/test/resources/public"), "classes*.txt")) {
            for (Path list : lists) {
                Files.readAllLines(list).forEach(line -> names.add(line.split(" ", 2)[0]));
            }
        }
        return names;
    }

    private static String packageOf(String source) {
        return PACKAGE_LINE.matcher(source).results().findFirst().orElseThrow().group(1);
    }

    private static List<Path> sourcesOfAllModules() throws IOException {
        List<Path> all = new ArrayList<>(sources());
        try (DirectoryStream<Path> modules = Files.newDirectoryStream(
                PROJECT.resolve("src/modules"), module -> Files.isDirectory(module.resolve("src/main/java")))) {
            for (Path module : modules) {
                all.addAll(sources(module));
            }
        }
        return all;
    }

    private static List<Path> sources() throws IOException {
        return sources(PROJECT);
    }

    private static List<Path> sources(Path module) throws IOException {
        Path root = module.resolve("src/main/java");
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }
}
