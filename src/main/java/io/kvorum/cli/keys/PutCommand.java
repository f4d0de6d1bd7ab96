package io.kvorum.cli.keys;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.KeyArgument;
import io.kvorum.cli.command.TypedPath;
import io.kvorum.cli.entry.TextSource;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Format;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.version.Value;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "put",
        description = "Write a value to a key.",
        exitCodeList = {
            "0:the value was written",
            "1:the node rejected the request, or the value could not be read",
            ExitStatusHelp.USAGE,
            "4:the --if-absent or --if-match condition failed, the key has too many siblings (conflicting values), or"
                    + " the cluster must be upgraded to support this request",
            ExitStatusHelp.NO_WRITE_QUORUM
        },
        footer = {
            "%nWithout --type, valid UTF-8 is stored as text. Other values are stored as application/octet-stream.",
            "%nExamples:",
            "  kvorum put hello world",
            "  echo -n world | kvorum put hello -",
            "  kvorum put settings --json '{\"colour\":\"green\"}'",
            "  kvorum put photos/cat.png @cat.png --type image/png",
            "  kvorum put session:7 Ada --ttl 10m",
            "  kvorum put user:ada Ada --if-absent",
            "  kvorum put user:ada Lovelace --if-match node1@36de369d631f8723:7",
            "  kvorum put hello @world --raw-value",
            "  kvorum put temperature -- -5",
            "  kvorum put hello \"new world\" --w all \\",
            "    --context \"$(kvorum get hello -o json | jq -r .context)\""
        })
public final class PutCommand extends ClientCommand {
    /** Far above any sensible limit of a node, and still safe to hold twice in memory. */
    private static final int MAX_VALUE_BYTES = 64 << 20;

    /**
     * JSON's booleans and numbers, also as a shell pipes them. As text, even "false" and "0" are true in Python and
     * JavaScript.
     */
    private static final Pattern JSON_SCALAR =
            Pattern.compile("\\uFEFF?(true|false|-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?)\\s*");

    @Mixin
    private KeyArgument argument;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VALUE",
            description = "The value to write. Use \"-\" to read it from standard input, or \"@FILE\" to read it from"
                    + " a file.")
    private String second;

    @Option(names = "--raw-value", description = "Treat VALUE literally, even if it is \"-\" or begins with \"@\".")
    private boolean rawValue;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "Content type of the value. The value is stored as raw bytes, without parsing.")
    private String type;

    @Option(
            names = "--json",
            description = "Store VALUE as a JSON document, which the node validates and returns as JSON.")
    private boolean json;

    @Option(
            names = "--context",
            paramLabel = "TOKEN",
            description = "Overwrite the versions returned by an earlier read. TOKEN is the \"context\" field in the"
                    + " output of \"kvorum get -o json\".")
    private String context;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "Time to live, such as 90s, 1h30m, 7d or PT30M. Use \"keep\" to preserve the current expiry"
                    + " time.")
    private String ttl;

    @Option(names = "--if-absent", description = "Write only if the key does not exist; otherwise exit with status 4.")
    private boolean ifAbsent;

    @Option(
            names = "--if-match",
            paramLabel = "ETAG",
            description = "Write only if the value has this ETag (see \"kvorum get -o etag\"); otherwise exit with"
                    + " status 4.")
    private String ifMatch;

    @Option(names = "--w", paramLabel = "W", description = "Write quorum: a number, \"one\", \"quorum\" or \"all\".")
    private String w;

    @Mixin
    private Format.Choice output;

    public PutCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        if (json && type != null) {
            throw usage("Specify --json or --type, not both: --json sets the content type");
        }
        if (ifAbsent && ifMatch != null) {
            throw usage("Specify --if-absent or --if-match, not both: a missing key has no ETag");
        }
        PutOptions plain = withTtl(new PutOptions(quorum(w), target().timeout(), context, false));
        PutOptions options = ifAbsent ? plain.ifAbsent() : matching(plain, PutOptions::ifMatch, ifMatch);
        String key = argument.keyBefore();
        byte[] bytes = bytes(argument.after(second, "VALUE"));
        Value stored = json ? document(bytes) : new Value(bytes, type);
        PutResult result = askKv(client -> client.put(key, stored, options));
        console()
                .println(
                        output.json()
                                ? result.answer().encodePrettily()
                                : "stored" + ExpireCommand.until(result) + QuorumText.acknowledged(result.replicas()));
        if (!json && type == null && !rawValue && !output.json() && isJsonScalar(stored.asText())) {
            console().tell("The value was stored as text. To store a boolean or a number, pass --json");
        }
    }

    private static boolean isJsonScalar(String text) {
        return text != null && JSON_SCALAR.matcher(text).matches();
    }

    private PutOptions withTtl(PutOptions options) {
        if (ttl == null) {
            return options;
        }
        return keepsTtl(ttl) ? options.keepTtl() : options.ttl(lifetime("--ttl", ttl));
    }

    /** PowerShell writes a byte order mark, or UTF-16. Neither can be mistaken for JSON in plain UTF-8. */
    private Value document(byte[] bytes) {
        try (InputStream text = TextSource.utf8(new ByteArrayInputStream(bytes), null)) {
            return Value.json(new String(text.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw notJson("The value cannot be stored as JSON because it is not valid UTF-8");
        } catch (IllegalArgumentException e) {
            throw notJson(e.getMessage());
        }
    }

    private static CliException notJson(String why) {
        return new CliException(Exit.ERROR, FailureCode.INVALID_REQUEST.code(), why);
    }

    private byte[] bytes(String value) {
        if (!rawValue && value.equals("-")) {
            return read(console().in(), "standard input");
        }
        if (!rawValue && value.startsWith("@")) {
            String file = value.substring(1);
            try (InputStream content = Files.newInputStream(TypedPath.of(file))) {
                return read(content, file);
            } catch (NoSuchFileException e) {
                throw unreadable(file, "no such file");
            } catch (InvalidPathException | IOException e) {
                throw unreadable(file, e.getMessage());
            }
        }
        return value.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] read(InputStream content, String name) {
        try {
            byte[] bytes = content.readNBytes(MAX_VALUE_BYTES + 1);
            if (bytes.length > MAX_VALUE_BYTES) {
                throw new CliException(
                        Exit.ERROR,
                        FailureCode.TOO_LARGE.code(),
                        "The value read from " + name + " exceeds this command's limit of " + MAX_VALUE_BYTES
                                + " bytes");
            }
            return bytes;
        } catch (IOException e) {
            throw unreadable(name, e.getMessage());
        }
    }

    private static CliException unreadable(String name, String why) {
        return new CliException(Exit.ERROR, "error", "Reading " + name + " failed: " + why);
    }
}
