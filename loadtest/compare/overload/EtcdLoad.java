import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.Observers;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** The same calls for etcd, through jetcd. It has no timeout of its own, so each request gets that of Kvorum's clients. */
public final class EtcdLoad implements Generator.Calls, ClientInterceptor {
    private static final long TIMEOUT_SECONDS = 5;
    private static final long HELD_LEASE_SECONDS = 20;
    /** Longer than a cell, so this lease needs no renewal. */
    private static final long LEASE_SECONDS = 86_400;

    private static final int ADD_ATTEMPTS = 10;

    private static final class UnknownOutcomeException extends RuntimeException {}

    private static final class ConflictException extends RuntimeException {}

    private final Client client;
    private final KV kv;
    private final long lease;

    private EtcdLoad(String url) {
        this.client = Client.builder().endpoints(url).interceptor(this).build();
        this.kv = client.getKVClient();
        this.lease = client.getLeaseClient().grant(LEASE_SECONDS).join().getID();
    }

    public static void main(String[] args) {
        Generator.serve(args, EtcdLoad::new);
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        boolean isUnary = method.getType() == MethodDescriptor.MethodType.UNARY;
        return next.newCall(method, isUnary ? options.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS) : options);
    }

    @Override
    public CompletionStage<?> call(String op, String name, Runnable function) {
        ByteSequence key = utf8(name);
        return switch (op) {
            case "put" -> write(kv.put(key, utf8(VALUE)));
            case "add" -> add(key, ADD_ATTEMPTS);
            case "once" -> replace(key, 0, "pending").thenCompose(revision -> {
                function.run();
                return replace(key, revision, VALUE);
            });
            case "lock" -> {
                Lock locks = client.getLockClient();
                yield write(locks.lock(key, lease)).thenCompose(held -> write(locks.unlock(held.getKey())));
            }
            default -> throw new IllegalArgumentException("unknown call: " + op);
        };
    }

    private CompletableFuture<Long> add(ByteSequence key, int attempts) {
        return kv.get(key)
                .thenCompose(found -> {
                    if (found.getKvs().isEmpty()) {
                        return replace(key, 0, "1");
                    }
                    KeyValue old = found.getKvs().get(0);
                    return replace(key, old.getModRevision(), Long.toString(Long.parseLong(old.getValue().toString(UTF_8)) + 1));
                })
                .exceptionallyCompose(failure -> failure.getCause() instanceof ConflictException && attempts > 1
                        ? add(key, attempts - 1)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Writes if the key has this revision, and yields the new one. */
    private CompletableFuture<Long> replace(ByteSequence key, long revision, String text) {
        Cmp unchanged = new Cmp(key, Cmp.Op.EQUAL, CmpTarget.modRevision(revision));
        return write(kv.txn().If(unchanged).Then(Op.put(key, utf8(text), PutOption.DEFAULT)).commit()).thenApply(answer -> {
            if (!answer.isSucceeded()) {
                throw new ConflictException();
            }
            return answer.getHeader().getRevision();
        });
    }

    /** Only etcd's refusal says that a write was not applied. */
    private static <T> CompletableFuture<T> write(CompletableFuture<T> sent) {
        return sent.exceptionallyCompose(failure ->
                CompletableFuture.failedFuture(failure.toString().contains("too many requests") ? failure : new UnknownOutcomeException()));
    }

    @Override
    public Callable<Boolean> hold(String name) throws Exception {
        long own = client.getLeaseClient().grant(HELD_LEASE_SECONDS).get().getID();
        client.getLeaseClient().keepAlive(own, Observers.observer(renewal -> {}));
        client.getLockClient().lock(utf8(name), own).get();
        return () -> client.getLeaseClient().timeToLive(own, LeaseOption.DEFAULT).get().getTTL() >= 0;
    }

    private static ByteSequence utf8(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
