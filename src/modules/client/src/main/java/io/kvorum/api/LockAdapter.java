package io.kvorum.api;

import io.kvorum.recipe.KvLock;
import io.kvorum.recipe.KvLockLostException;
import io.kvorum.runtime.Unlockable;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Adapts a {@link KvLock} for use on application threads. */
final class LockAdapter implements FencedLock, Unlockable {
    private final String name;
    private final KvLock lock;
    private final CallRunner caller;
    private final Consumer<String> discardSecret;
    private final CompletableFuture<String> lost = new CompletableFuture<>();
    private final Runnable atClientClose;
    private Release released;

    /** Why the lock is no longer held. A lease can run out before its timer tells of that. */
    private volatile String lossReason = "The lease was not renewed in time";

    /** @param discardSecret releases a detached lock whose secret the application never got */
    LockAdapter(String name, KvLock lock, CallRunner caller, Consumer<String> discardSecret) {
        this.name = name;
        this.lock = lock;
        this.caller = caller;
        this.discardSecret = discardSecret;
        this.atClientClose = () -> lose("The client was closed");
        caller.atClose(atClientClose);
        lock.lost().onSuccess(this::lose);
    }

    private void lose(String reason) {
        if (caller.forget(atClientClose)) {
            lossReason = reason;
            caller.callBack(() -> lost.complete(reason));
        }
    }

    @Override
    public long token() {
        return lock.token();
    }

    @Override
    public boolean isHeld() {
        return !caller.isClosing() && lock.isHeld();
    }

    @Override
    public CompletionStage<String> lost() {
        return lost.copy();
    }

    @Override
    public boolean extend(Duration lease, Duration atLeast) {
        return caller.await(Call.write("extend", () -> lock.extend(lease, atLeast), done -> done));
    }

    @Override
    public String detach(Duration ttl) {
        return caller.await(detaching(ttl));
    }

    @Override
    public CompletionStage<String> detachAsync(Duration ttl) {
        return caller.stage(detaching(ttl));
    }

    private Call<String, String> detaching(Duration ttl) {
        return new Call<>("detach", true, application -> beginDetach(ttl), secret -> secret, discardSecret);
    }

    private synchronized Future<String> beginDetach(Duration ttl) {
        Future<String> secret = lock.detach(ttl);
        release(() -> Release.none(name));
        return secret;
    }

    @Override
    public CompletionStage<Void> closeAsync() {
        return release(this::unlock).stage();
    }

    @Override
    public void closeNow() {
        release(() -> caller.release("unlock", name, lock::unlockNow)).await();
    }

    /** Releases a lock that the application never got. */
    @Override
    public Future<Void> unlockNow() {
        caller.forget(atClientClose);
        return lock.unlockNow();
    }

    /** Only the first release counts, so that a close after {@link #closeNow} changes nothing. */
    private synchronized Release release(Supplier<Release> first) {
        if (released == null) {
            caller.forget(atClientClose);
            released = first.get();
        }
        return released;
    }

    /** A closed client sends no release, and an interrupted thread waits for none. Both must still report a loss that is known. */
    private Release unlock() {
        boolean wasHeld = isHeld();
        Release release = caller.release("unlock", name, lock::unlock);
        if (!wasHeld) {
            release.follows(new LockLostException(new KvLockLostException(name, lossReason).getMessage()));
        }
        return release;
    }

    @Override
    public void close() {
        release(this::unlock).await();
    }

    @Override
    public String toString() {
        return "FencedLock[name=" + name + ", token=" + token() + "]";
    }
}
