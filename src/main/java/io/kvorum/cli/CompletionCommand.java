package io.kvorum.cli;

import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.terminal.Console;
import io.kvorum.failure.FailureCode.Exit;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
        name = "completion",
        description = "Print a completion script for bash and zsh.",
        exitCodeList = {"0:the script was printed", ExitStatusHelp.NO_OUTPUT, ExitStatusHelp.USAGE},
        footer = {"%nExample:", "  source <(kvorum completion)"})
final class CompletionCommand implements Callable<Integer> {
    private final Console console;

    @Spec
    private CommandSpec spec;

    CompletionCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        String script = AutoComplete.bash("kvorum", spec.root().commandLine());
        // Picocli turns off the shell's own completion, which offers file names where the script has nothing to offer.
        console.println(script.lines()
                .filter(line -> !line.contains("compopt +o default"))
                .collect(Collectors.joining("\n")));
        return Exit.OK;
    }
}
