package io.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.kvorum.cli.server.Logging;
import io.kvorum.cli.terminal.Console;
import io.kvorum.config.LogFormat;
import io.kvorum.testing.ApiBaseline;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Scripts that call the released command line, or read its log, work with today's. */
class PublicCommandsTest {
    private static final String LIST = "commands";

    /** The command line and all below it. */
    private static Stream<CommandLine> commands(CommandLine command) {
        return Stream.concat(
                Stream.of(command), command.getSubcommands().values().stream().flatMap(PublicCommandsTest::commands));
    }

    private static Stream<CommandLine> commands() {
        Console console = Console.of(
                new ByteArrayInputStream(new byte[0]),
                OutputStream.nullOutputStream(),
                OutputStream.nullOutputStream(),
                Map.of());
        return commands(Main.create(args -> 0).commandLine(console));
    }

    private static Stream<String> lines(CommandLine command) {
        String name = command.getCommandSpec().qualifiedName();
        return Stream.concat(
                Stream.of(name), command.getCommandSpec().args().stream().flatMap(argument -> lines(name, argument)));
    }

    /** Each name of an option, with the choices that it leaves; or the place of a parameter. */
    private static Stream<String> lines(String command, ArgSpec argument) {
        if (argument instanceof PositionalParamSpec parameter) {
            return Stream.of(command + ", parameter " + parameter.index());
        }
        String value = argument.arity().max() > 0 ? " with a value" : "";
        Iterable<String> candidates = argument.completionCandidates();
        List<String> choices = new ArrayList<>();
        if (candidates != null) {
            candidates.forEach(choice -> choices.add(" " + choice));
        }
        return Stream.of(((OptionSpec) argument).names())
                .map(name -> command + " " + name)
                .flatMap(option -> Stream.concat(
                        Stream.of(option + value), choices.stream().map(option::concat)));
    }

    @Test
    void every_command_and_flag_of_the_release_is_there() {
        ApiBaseline.assertStillOffered(
                commands().flatMap(PublicCommandsTest::lines).toList(), LIST);
    }

    @Test
    void a_command_of_the_release_asks_for_nothing_more() {
        List<String> released = ApiBaseline.released(LIST);
        assertThat(commands()
                        .filter(command ->
                                released.contains(command.getCommandSpec().qualifiedName())))
                .isNotEmpty()
                .allSatisfy(command -> assertThat(command.getCommandSpec().args())
                        .filteredOn(ArgSpec::required)
                        .allSatisfy(argument -> assertThat(released)
                                .containsAll(lines(command.getCommandSpec().qualifiedName(), argument)
                                        .toList())));
    }

    @Test
    void a_line_of_json_in_the_log_has_every_member_that_the_release_gave_it() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        LoggingEvent event = new LoggingEvent(
                "", context.getLogger("kvorum"), Level.WARN, "broken", new IllegalStateException("why"), null);
        byte[] line = Logging.encoder(context, LogFormat.JSON).encode(event);
        ApiBaseline.assertStillOffered(
                ApiBaseline.members(new JsonObject(new String(line, StandardCharsets.UTF_8))), "log");
    }
}
