import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.NodeListener;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Runs 30 members with 10,000 subscriptions each in one JVM, and checks that each can reach all others. */
final class Scale {
    private static final int MEMBERS = 30;
    private static final int SUBSCRIPTIONS = 10_000;

    public static void main(String[] arguments) {
        try {
            run();
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private static void run() throws Exception {
        Subject subject = Subject.start("kvorum");
        ClusterManager first = subject.manager();
        List<Vertx> members = new ArrayList<>(List.of(subject.join(first)));
        AtomicInteger removed = countRemovals(first);
        while (members.size() < MEMBERS) {
            members.add(subject.join(subject.manager()));
        }
        members.forEach(member -> registrationMillis(member, 20));
        Comparison.show("one registration among 30 members", registrationMillis(members.get(0), 200) + " ms");

        long heapBefore = usedHeap();
        long began = System.nanoTime();
        for (int number = 0; number < MEMBERS; number++) {
            Vertx member = members.get(number);
            String prefix = "member" + number + ".user.";
            Future.all(IntStream.range(0, SUBSCRIPTIONS)
                            .mapToObj(user -> member.eventBus()
                                    .consumer(prefix + user, message -> message.reply(""))
                                    .completion())
                            .toList())
                    .await();
        }
        members.forEach(Scale::reachAll);
        Comparison.show("300,000 subscriptions known to all", (System.nanoTime() - began) / 1_000_000 + " ms");
        Comparison.show("one registration beside them", registrationMillis(members.get(0), 200) + " ms");

        began = System.nanoTime();
        Vertx newcomer = subject.join(subject.manager());
        Comparison.show("join of a 31st member", (System.nanoTime() - began) / 1_000_000 + " ms");
        reachAll(newcomer);
        Comparison.show("members taken for dead", removed.toString());
        Comparison.show(
                "heap for the subscriptions, per member", ((usedHeap() - heapBefore) / (MEMBERS + 1) >> 20) + " MiB");
    }

    private static AtomicInteger countRemovals(ClusterManager manager) {
        AtomicInteger removed = new AtomicInteger();
        manager.nodeListener(new NodeListener() {
            @Override
            public void nodeAdded(String id) {}

            @Override
            public void nodeLeft(String id) {
                removed.incrementAndGet();
            }
        });
        return removed;
    }

    private static void reachAll(Vertx from) {
        Future.all(IntStream.range(0, MEMBERS)
                        .mapToObj(number ->
                                from.eventBus().request("member" + number + ".user." + (SUBSCRIPTIONS - 1), ""))
                        .toList())
                .await();
    }

    /** The median. */
    private static double registrationMillis(Vertx member, int count) {
        long[] micros = IntStream.range(0, count)
                .mapToLong(number -> {
                    long began = System.nanoTime();
                    member.eventBus()
                            .consumer("measured." + began, message -> {})
                            .completion()
                            .await();
                    return (System.nanoTime() - began) / 1_000;
                })
                .sorted()
                .toArray();
        return micros[count / 2] / 1_000.0;
    }

    private static long usedHeap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
