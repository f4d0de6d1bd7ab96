package io.kvorum.cli.keys;

import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.KeyArgument;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Format;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.version.ExpiryText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "expire",
        description = "Set or remove a key's TTL.",
        exitCodeList = {
            "0:the TTL was set or removed",
            ExitStatusHelp.REFUSED,
            ExitStatusHelp.USAGE,
            "3:the key does not exist",
            "4:the --if-match condition failed, the key has siblings (conflicting values), or the cluster must be"
                    + " upgraded to support this request",
            ExitStatusHelp.NO_WRITE_QUORUM
        },
        footer = {"%nExamples:", "  kvorum expire session:7 10m", "  kvorum expire session:7 none"})
public final class ExpireCommand extends ClientCommand {
    @Mixin
    private KeyArgument argument;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "TIME",
            description = "New TTL, counted from now, such as 90s, 1h30m, 7d or PT30M. Use \"none\" to remove the TTL.")
    private String second;

    @Option(
            names = "--if-match",
            paramLabel = "ETAG",
            description = "Change the TTL only if the value has this ETag (see \"kvorum get -o etag\"); otherwise exit"
                    + " with status 4.")
    private String ifMatch;

    @Option(names = "--w", paramLabel = "W", description = "Write quorum: a number, \"one\", \"quorum\" or \"all\".")
    private String w;

    @Mixin
    private Format.Choice output;

    public ExpireCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        String key = argument.keyBefore();
        PutOptions plain = new PutOptions(quorum(w), target().timeout(), null, false)
                .ttl(lifetime("TIME", argument.after(second, "TIME")));
        PutOptions options = matching(plain, PutOptions::ifMatch, ifMatch);
        PutResult result = askKv(client -> client.expire(key, options));
        console()
                .println(
                        output.json()
                                ? result.answer().encodePrettily()
                                : "kept" + (result.expires() == null ? " with no expiry" : until(result))
                                        + QuorumText.acknowledged(result.replicas()));
    }

    /** The "until" clause for a value that expires, or an empty string. */
    static String until(PutResult result) {
        return result.expires() == null
                ? ""
                : " until " + ExpiryText.moment(result.expires().toEpochMilli());
    }
}
