package io.kvorum.cli.keys;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.KeyArgument;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Format;
import io.kvorum.client.KvRateLimitOptions;
import io.kvorum.client.RateLimitResult;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.RateLimitCall;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "rate-limit",
        description = "Take tokens from a rate limit and print how many remain.",
        exitCodeList = {
            "0:the call was admitted",
            ExitStatusHelp.REFUSED,
            ExitStatusHelp.USAGE,
            "4:the limit is exceeded, the key holds something else, or the cluster does not support this command",
            ExitStatusHelp.NO_WRITE_QUORUM
        },
        footer = {
            "%nA missing key is a full bucket, so deleting it resets the limit.",
            "%nExamples:",
            "  kvorum rate-limit alerts --rate 5 --per 1h && ./send-alert",
            "  kvorum rate-limit api:ada --rate 100 --per 1m --cost 0"
        })
public final class RateLimitCommand extends ClientCommand {
    @Mixin
    private KeyArgument argument;

    @Option(names = "--rate", required = true, paramLabel = "NUMBER", description = "Tokens gained in each period.")
    private long rate;

    @Option(names = "--per", required = true, paramLabel = "TIME", description = "The period, such as 1s, 1m or 7d.")
    private String per;

    @Option(names = "--burst", paramLabel = "NUMBER", description = "Tokens in a full bucket (default: the rate).")
    private Long burst;

    @Option(names = "--cost", paramLabel = "NUMBER", description = "Tokens to take (default 1). 0 only looks.")
    private Long cost;

    @Option(names = "--w", paramLabel = "W", description = "Write quorum: a number, \"one\", \"quorum\" or \"all\".")
    private String w;

    @Mixin
    private Format.Choice output;

    public RateLimitCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        String key = argument.key();
        Duration period = period();
        KvRateLimitOptions options = new KvRateLimitOptions(quorum(w), target().timeout(), burst, cost);
        RateLimitResult decision = askKv(client -> client.rateLimit(key, rate, period, options));
        long waitMillis = decision.retryAfter().toMillis();
        if (output.json()) {
            console()
                    .println(new JsonObject()
                            .put("allowed", decision.allowed())
                            .put(RateLimitCall.REMAINING, decision.remaining())
                            .put(RateLimitCall.RETRY_AFTER_MS, waitMillis)
                            .put("resetAfterMs", decision.resetAfter().toMillis())
                            .encodePrettily());
        } else if (decision.allowed()) {
            console().println(Long.toString(decision.remaining()));
        }
        if (!decision.allowed()) {
            throw new CliException(
                    Exit.CONFLICT,
                    FailureCode.PRECONDITION_FAILED.code(),
                    "The rate limit is exceeded, with " + decision.remaining() + " remaining; try again in "
                            + waitMillis + " ms");
        }
    }

    private Duration period() {
        try {
            return Duration.ofMillis(RateLimitCall.periodMillis("--per", per));
        } catch (KvorumException e) {
            throw usage(e.getMessage());
        }
    }
}
