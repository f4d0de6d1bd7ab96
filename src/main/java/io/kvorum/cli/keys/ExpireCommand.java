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
        description = "Change when a value ends, and nothing else.",
        exitCodeList = {
            "0:the end is changed",
            ExitStatusHelp.REFUSED,
            ExitStatusHelp.USAGE,
            "3:the key has no value",
            "4:--if-match does not hold, the key has several siblings, or the cluster cannot do this yet",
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
            description = "How long the value lives from now on: 90s, 1h30m, 7d, PT30M; none lets it last.")
    private String second;

    @Option(
            names = "--if-match",
            paramLabel = "ETAG",
            description = "Change it only if the value has this ETag (see get -o etag); else exit with 4.")
    private String ifMatch;

    @Option(names = "--w", paramLabel = "W", description = "Acks to wait for: a number, one, quorum or all.")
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
                                : "kept" + (result.expires() == null ? " for good" : until(result))
                                        + Evidence.acknowledged(result.replicas()));
    }

    /** Until when the value stands, if it ends. */
    static String until(PutResult result) {
        return result.expires() == null
                ? ""
                : " until " + ExpiryText.moment(result.expires().toEpochMilli());
    }
}
