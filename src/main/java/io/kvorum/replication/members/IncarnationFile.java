package io.kvorum.replication.members;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.replication.members.IncarnationMonitor.Store;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Holds the incarnations, and writes them to disk one save at a time. Changes that arrive during a save share the next
 * one. A failing disk blocks no caller. Whatever is not saved now will be reported again after the next start.
 */
final class IncarnationFile {
    private final Store store;
    private final BooleanSupplier isConfirmed;
    private final UnaryOperator<Incarnations> markForNextStart;

    /** Also read by metrics scrapes. */
    private volatile Incarnations incarnations;

    /** Whether there are changes that no save has taken up, or whose save has failed. */
    private boolean unsaved;

    private boolean lossUnsaved;
    private boolean advanceDue;
    private boolean saving;

    /** The save that follows the running one; null if none is due. */
    private Promise<Void> nextSave;

    private Future<Void> latestSave = Future.succeededFuture();

    /** Why the last save failed; null if it succeeded. */
    private Throwable saveFailure;

    /**
     * Creates the file's owner without writing anything.
     *
     * @param isConfirmed whether the files need no check, so that the note of their level can go
     * @param markForNextStart adds what only the next start must know, as each save begins
     */
    IncarnationFile(
            Incarnations onDisk,
            Store store,
            BooleanSupplier isConfirmed,
            UnaryOperator<Incarnations> markForNextStart) {
        this.incarnations = onDisk;
        this.store = store;
        this.isConfirmed = isConfirmed;
        this.markForNextStart = markForNextStart;
    }

    Incarnations incarnations() {
        return incarnations;
    }

    /** Changes the incarnations in memory only. */
    void set(Incarnations changed) {
        incarnations = changed;
    }

    /** Shows the incarnations to the code that responds to calls. */
    void publish() {
        store.publish(incarnations);
    }

    /** Completes when all saves that were requested so far have ended. */
    Future<Void> latestSave() {
        return latestSave;
    }

    /** Notes another node's incarnation. Completes when its start is on disk, or saving it has failed. */
    Future<Void> remember(String node, Incarnation theirs) {
        Incarnation before = incarnations.knownOf(node).orElse(null);
        boolean isLater = before == null || theirs.follows(before);
        incarnations = incarnations.heard(node, theirs);
        if (before != null && theirs.isSameStart(before)) {
            // Busy members advance every few seconds, and no request should wait for the disk because of that.
            unsaved |= isLater;
            publish();
        } else if (isLater) {
            Future<Void> saved = save();
            store.heardOfStart(node);
            return saved;
        }
        return latestSave;
    }

    /** Saves an advance of this node's incarnation, and only then publishes it. Yields whether that succeeded. */
    Future<Boolean> advance() {
        Incarnation before = incarnations.own();
        advanceDue = true;
        return save().map(saved ->
                incarnations.own().follows(before) && incarnations.own().isSameStart(before));
    }

    /** Like {@link #save}, but first records which data this node lacks. */
    Future<Void> saveWithLoss() {
        lossUnsaved = true;
        return save();
    }

    void saveLossAgain() {
        if (lossUnsaved && !saving) {
            save();
        }
    }

    /** Makes the next {@link #flush} write the file. */
    void markUnsaved() {
        unsaved = true;
    }

    /** Completes when all changes are on disk, or saving them has failed. */
    Future<Void> flush() {
        return unsaved ? save() : latestSave;
    }

    /** Like {@link #flush}, but fails if the save does. */
    Future<Void> requireSaved() {
        return flush().compose(
                        done -> saveFailure == null ? Future.succeededFuture() : Future.failedFuture(saveFailure));
    }

    /** Publishes the incarnations. Completes when they are on disk, or saving them has failed. */
    Future<Void> save() {
        publish();
        if (saving) {
            if (nextSave == null) {
                nextSave = Promise.promise();
            }
            latestSave = nextSave.future();
        } else {
            Promise<Void> promise = Promise.promise();
            latestSave = promise.future();
            write(promise);
        }
        return latestSave;
    }

    /** Writes a loss first and the new incarnation second. In the other order, a crash would hide the loss. */
    private void write(Promise<Void> promise) {
        saving = true;
        if (isConfirmed.getAsBoolean()) {
            incarnations = incarnations.withUncheckedLevel(0);
        }
        Incarnations written = markForNextStart.apply(advanceDue ? incarnations.advanced() : incarnations);
        boolean withLoss = lossUnsaved;
        advanceDue = false;
        unsaved = false;
        lossUnsaved = false;
        Future<Void> loss = withLoss ? store.saveLoss() : Future.succeededFuture();
        loss.compose(saved -> store.save(written)).onComplete(done -> {
            saving = false;
            saveFailure = done.cause();
            lossUnsaved |= withLoss && done.failed();
            unsaved |= done.failed();
            if (done.succeeded() && written.own().follows(incarnations.own())) {
                incarnations = incarnations.advanced();
                publish();
            }
            promise.complete();
            if (nextSave != null) {
                Promise<Void> next = nextSave;
                nextSave = null;
                write(next);
            }
        });
    }
}
