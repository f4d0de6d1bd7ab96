package io.kvorum.cli.locks;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.CommandSession;
import io.kvorum.cli.command.DurationOption;
import io.kvorum.cli.command.Failures;
import io.kvorum.cli.process.CaughtSignals;
import io.kvorum.cli.terminal.Console;
import io.kvorum.client.ConflictException;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.port.Clock;
import io.kvorum.recipe.KvLock;
import io.kvorum.recipe.KvLockLostException;
import io.kvorum.recipe.KvSharedData;
import io.kvorum.recipe.LockHeldException;
import io.kvorum.recipe.LockOptions;
import io.kvorum.runtime.SystemClock;
import io.vertx.core.Promise;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "lock",
        customSynopsis = "kvorum lock [OPTIONS] NAME -- COMMAND...",
        description = {
            "Run a command while holding a lock.",
            "The command receives the fencing token in " + LockCommand.TOKEN
                    + ", and is terminated if the lock is lost or this process is killed. Signals are forwarded to the command. The lock is held"
                    + " until the command and all its background jobs have exited."
        },
        exitCodeList = {
            "any:the exit status of COMMAND is passed through, even if it matches a status listed below",
            "0:the command was skipped because another client held the lock (only with --skip-if-held)",
            "1:the lock was lost while the command was running, or the node rejected the request",
            "2:invalid usage",
            "4:the lock is held by another client and was not released in time",
            "5:the cluster is unavailable and did not recover in time",
            "127:the command could not be started",
            "128+N:signal N interrupted the wait or the command"
        },
        footer = {
            "%nKVORUM_TOKEN is not passed to the command. If the command also needs to authenticate to Kvorum, use"
                    + " KVORUM_TOKEN_FILE instead.",
            "%nExamples:",
            "  kvorum lock migration -- ./migrate.sh",
            "  kvorum lock report --wait 0 -- make report",
            "  kvorum lock nightly --at-least 5m --skip-if-held -- ./nightly.sh"
        })
public final class LockCommand extends ClientCommand {
    static final String TOKEN = "KVORUM_LOCK_TOKEN";

    /** The lock is awaited in steps, after each of which a new reason for the wait is reported. */
    private static final Duration STEP = Duration.ofSeconds(1);

    /** The step while the lock is held. It is long, because others may pass this waiter between two steps. */
    private static final Duration QUEUED_STEP = Duration.ofSeconds(30);

    private final Clock clock = new SystemClock();

    @Spec
    private CommandSpec lockSpec;

    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "Lock name (any text). The lock is stored under the key \"lock:NAME\".")
    private String name;

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "The program to run and its arguments. Must follow \"--\".")
    private List<String> words;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "How long to wait for the lock, such as 90s or 10m. Use 0 to try only once. The default is"
                    + " to wait indefinitely, or to try once if --at-least or --skip-if-held is given.")
    private String wait;

    @Option(
            names = "--at-least",
            paramLabel = "TIME",
            description = "Hold the lock for at least TIME. If the command finishes earlier, \"kvorum lock\""
                    + " returns immediately, but the lock stays held until TIME has elapsed.")
    private String atLeast;

    @Option(
            names = "--skip-if-held",
            description = "If the lock is already held, exit silently with status 0 instead of 4. Useful for cron.")
    private boolean skipIfHeld;

    @Option(
            names = "--lease",
            paramLabel = "TIME",
            description = "How long the lock lasts if its holder stops renewing it (default 20s).")
    private String lease = "20s";

    @Option(
            names = "--kill-after",
            paramLabel = "TIME",
            description = "Delay between the termination signal and SIGKILL (default 10s).")
    private String killAfter = "10s";

    @Option(
            names = "--max-skew",
            paramLabel = "TIME",
            description = "Maximum clock skew between nodes (default 10s). Should match the nodes' clock.maxSkewMs.")
    private String maxSkew = "10s";

    private int status;
    private boolean commandStarted;

    public LockCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        checkWords();
        Duration grace = time("--kill-after", killAfter);
        LockOptions options = options(grace);
        try (CaughtSignals signals = new CaughtSignals(clock)) {
            status = ask(target().options(console()), (session, nodes) -> {
                KvSharedData shared = KvSharedData.create(session.vertx(), KvClient.http(session.vertx(), nodes));
                Optional<KvLock> lock = acquire(session, shared, options, signals);
                if (lock.isEmpty()) {
                    return signals.peek().map(CaughtSignals.Signal::exitStatus).orElse(0);
                }
                return runAndRelease(session, lock.get(), grace, signals);
            });
        }
    }

    @Override
    protected int exitStatus() {
        return status;
    }

    /**
     * Requires {@code --} before the command. Otherwise, with an unset variable as the name, the program would become the name and its
     * first argument would run.
     */
    private void checkWords() {
        List<String> typed = lockSpec.commandLine().getParseResult().originalArgs();
        if (name.isEmpty() || words == null || typed.indexOf("--") != typed.size() - words.size() - 1) {
            throw usage(
                    "Expected a lock name followed by \"--\" and a command, for example \"kvorum lock report -- make"
                            + " report\"");
        }
    }

    private LockOptions options(Duration grace) {
        try {
            return LockOptions.DEFAULT
                    .lease(time("--lease", lease))
                    // The margin includes the grace period, so the command is dead before anyone else gets the lock.
                    .margin(time("--max-skew", maxSkew).plus(grace))
                    .maxWait(maxWait())
                    .atLeast(atLeast == null ? Duration.ZERO : time("--at-least", atLeast))
                    // This process may be gone before it could undo a write that has met an outage.
                    .readFirst(true)
                    .holder(holder());
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
    }

    private Duration maxWait() {
        if (wait != null) {
            return time("--wait", wait);
        }
        // If machines waited for a job that should run only once, each would run it in turn.
        return atLeast != null || skipIfHeld ? Duration.ZERO : ChronoUnit.FOREVER.getDuration();
    }

    private Duration time(String option, String text) {
        return DurationOption.read(lockSpec.commandLine(), option, text, TimeUnit.SECONDS);
    }

    private static String holder() {
        return HostName.find()
                .map(host -> "process " + ProcessHandle.current().pid() + " on " + host)
                .orElse(LockOptions.DEFAULT.holder());
    }

    /** Empty when a signal has ended the wait, or the command is skipped. */
    private Optional<KvLock> acquire(
            CommandSession session, KvSharedData shared, LockOptions options, CaughtSignals signals) {
        long startNanos = clock.nanoTime();
        Duration step = Duration.ZERO;
        Class<?> told = null;
        while (true) {
            Promise<Void> signalled = Promise.promise();
            signals.onSignal(signalled::tryComplete);
            if (signals.peek().isPresent()) {
                return Optional.empty();
            }
            try {
                return Optional.of(session.await(shared.lock(name, options.maxWait(step), signalled.future())));
            } catch (CancellationException e) {
                return Optional.empty();
            } catch (ConflictException refusal) {
                // Scripts read status 4 as "somebody else does the work", but in such a cluster nobody can.
                throw new CliException(Exit.ERROR, Failures.name(refusal), refusal.detail());
            } catch (LockHeldException | UnavailableException | UnknownOutcomeException e) {
                if (signals.peek().isPresent()) {
                    return Optional.empty();
                }
                Duration left = options.maxWait().minusNanos(clock.nanoTime() - startNanos);
                boolean quiet = skipIfHeld && e instanceof LockHeldException;
                if (quiet && left.isNegative()) {
                    return Optional.empty();
                }
                if (left.isNegative() || isHopeless(e, told == null)) {
                    throw reported(e);
                }
                if (told != e.getClass()) {
                    told = e.getClass();
                    if (!quiet) {
                        console().tell("Waiting: " + e.getMessage());
                    }
                }
                Duration longest = e instanceof LockHeldException ? QUEUED_STEP : STEP;
                step = left.compareTo(longest) < 0 ? left : longest;
            }
        }
    }

    /**
     * Whether to stop waiting early. An unlimited wait might never end if the address is wrong, which is likely when no node responds to
     * the first attempt.
     */
    private boolean isHopeless(RuntimeException failure, boolean first) {
        return wait == null && first && failure instanceof UnavailableException silence && silence.status() == 0;
    }

    private static RuntimeException reported(RuntimeException failure) {
        return failure instanceof LockHeldException
                ? new CliException(Exit.CONFLICT, "lock_held", failure.getMessage())
                : failure;
    }

    private int runAndRelease(CommandSession session, KvLock lock, Duration grace, CaughtSignals signals) {
        int commandStatus;
        Optional<KvLockLostException> loss;
        try {
            commandStatus = run(lock, grace, signals);
        } finally {
            loss = release(session, lock);
        }
        if (signals.termination().isPresent()) {
            return signals.termination().orElseThrow().exitStatus();
        }
        if (loss.isPresent()) {
            throw new CliException(Exit.ERROR, "lock_lost", loss.orElseThrow().getMessage());
        }
        return commandStatus;
    }

    private int run(KvLock lock, Duration grace, CaughtSignals signals) {
        CompletableFuture<String> lost = lock.lost().toCompletionStage().toCompletableFuture();
        try (Job job = new Job(signals, grace, clock, console()::tell)) {
            try {
                return job.run(words, Map.of(TOKEN, Long.toString(lock.token())), lost);
            } finally {
                commandStarted = job.hasStarted();
            }
        }
    }

    /** Returns the lock's loss, if there was one. The work is done by now, so any other failure does not change the exit status. */
    private Optional<KvLockLostException> release(CommandSession session, KvLock lock) {
        try {
            // A command that never started has not used its turn, so another machine may run it.
            session.await(commandStarted ? lock.unlock() : lock.unlockNow());
        } catch (KvLockLostException loss) {
            return Optional.of(loss);
        } catch (KvClientException e) {
            console().tell("Could not release the lock, so it may stay held until its lease expires. " + e.detail());
        }
        return Optional.empty();
    }
}
