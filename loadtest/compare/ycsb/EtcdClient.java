import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.OptionsUtil;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** etcd through jetcd with all its defaults, which make reads linearizable. */
public final class EtcdClient implements StoreClient {
    /** Longer than any run, so the lease needs no renewal. */
    private static final long LEASE_SECONDS = 86_400;

    private final Client client;
    private final KV kv;

    /** The lease of all this client's locks; null before the first. */
    private Long lease;

    private EtcdClient(String url) {
        this.client = Client.builder().endpoints(url).build();
        this.kv = client.getKVClient();
    }

    /** The one argument is the URL of the leader. */
    public static void main(String[] args) {
        Commands.serve(() -> new EtcdClient(args[0]));
    }

    @Override
    public void putText(String key, String text) {
        Round.await(kv.put(utf8(key), utf8(text)));
    }

    @Override
    public void putJson(String key, String json) {
        putText(key, json);
    }

    @Override
    public void putBytes(String key, byte[] bytes) {
        Round.await(kv.put(utf8(key), ByteSequence.from(bytes)));
    }

    @Override
    public String getText(String key) {
        return text(get(key));
    }

    @Override
    public byte[] getBytes(String key) {
        return get(key).getValue().getBytes();
    }

    private KeyValue get(String key) {
        return Round.await(kv.get(utf8(key))).getKvs().get(0);
    }

    @Override
    public List<String> scan(String prefix, String firstKey, int count) {
        ByteSequence end = OptionsUtil.prefixEndOf(utf8(prefix));
        GetOption page = GetOption.builder().withRange(end).withLimit(count).build();
        return Round.await(kv.get(utf8(firstKey), page)).getKvs().stream().map(EtcdClient::text).toList();
    }

    /** jetcd has no such call. A transaction that loses returns the current value, which saves the next attempt its read. */
    @Override
    public void update(String key, UnaryOperator<String> change) {
        long deadline = System.nanoTime() + Round.TIMEOUT.toNanos();
        KeyValue current = get(key);
        while (System.nanoTime() - deadline < 0) {
            Txn attempt = putIfUnchanged(key, current.getModRevision(), change.apply(text(current)));
            TxnResponse response = Round.await(attempt.Else(Op.get(utf8(key), GetOption.DEFAULT)).commit());
            if (response.isSucceeded()) {
                return;
            }
            current = response.getGetResponses().get(0).getKvs().get(0);
        }
        throw new IllegalStateException("every attempt of an update lost to another write");
    }

    @Override
    public String compareAndSet(String key, String version, String text) {
        long revision = version == null ? 0 : Long.parseLong(version);
        TxnResponse response = Round.await(putIfUnchanged(key, revision, text).commit());
        Round.require(response.isSucceeded(), "the condition does not hold");
        return Long.toString(response.getHeader().getRevision());
    }

    private Txn putIfUnchanged(String key, long revision, String text) {
        Cmp unchanged = new Cmp(utf8(key), Cmp.Op.EQUAL, CmpTarget.modRevision(revision));
        return kv.txn().If(unchanged).Then(Op.put(utf8(key), utf8(text), PutOption.DEFAULT));
    }

    @Override
    public void increment(String key) {
        update(key, number -> Long.toString(Long.parseLong(number) + 1));
    }

    /** The same algorithm as Kvorum's, by this machine's clock. The key holds the microsecond at which the bucket is full. */
    @Override
    public void admit(String key, long perDay) {
        long day = TimeUnit.DAYS.toMicros(1);
        update(key, fullAt -> {
            long now = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
            long next = Math.max(Long.parseLong(fullAt), now) + day / perDay;
            Round.require(next - now <= day, "the limit is exceeded");
            return Long.toString(next);
        });
    }

    @Override
    public void createLimit(String key) {
        putText(key, "0");
    }

    @Override
    public Runnable lock(String name) {
        Lock locks = client.getLockClient();
        ByteSequence ownerKey = Round.await(locks.lock(utf8(name), lease())).getKey();
        return () -> Round.await(locks.unlock(ownerKey));
    }

    /** jetcd has none. As in the Go client's {@code Mutex.TryLock}, the caller joins the waiters, and leaves unless it is the first. */
    @Override
    public Optional<Runnable> tryLock(String name) {
        ByteSequence ownKey = utf8(name + "/" + Long.toHexString(lease()));
        GetOption oldest = GetOption.builder()
                .isPrefix(true)
                .withSortField(GetOption.SortTarget.CREATE)
                .withSortOrder(GetOption.SortOrder.ASCEND)
                .withLimit(1)
                .build();
        Op join = Op.put(ownKey, ByteSequence.EMPTY, PutOption.builder().withLeaseId(lease()).build());
        TxnResponse joined = Round.await(kv.txn().Then(join, Op.get(utf8(name + "/"), oldest)).commit());
        Runnable leave = () -> Round.await(kv.delete(ownKey));
        if (joined.getGetResponses().get(0).getKvs().get(0).getKey().equals(ownKey)) {
            return Optional.of(leave);
        }
        leave.run();
        return Optional.empty();
    }

    private long lease() {
        if (lease == null) {
            lease = Round.await(client.getLeaseClient().grant(LEASE_SECONDS)).getID();
        }
        return lease;
    }

    @Override
    public AutoCloseable watch(String prefix, Consumer<String> listener) {
        CompletableFuture<Void> created = new CompletableFuture<>();
        WatchOption option = WatchOption.builder().isPrefix(true).withCreateNotify(true).build();
        AutoCloseable watcher = client.getWatchClient().watch(utf8(prefix), option, response -> {
            created.complete(null);
            for (WatchEvent event : response.getEvents()) {
                listener.accept(text(event.getKeyValue()));
            }
        });
        Round.await(created);
        return watcher;
    }

    private static ByteSequence utf8(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    private static String text(KeyValue found) {
        return found.getValue().toString(UTF_8);
    }
}
