package io.braid.cli.rules;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "list", description = "List the rules and their settings.", sortOptions = false)
final class RulesListCommand implements Callable<Integer> {

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Only rules whose prefix starts with this string.")
    private String prefix = "";

    @Option(names = "--topic", paramLabel = "NAME", description = "Only rules that apply to a topic with this name.")
    private String topic = "";

    @Mixin
    private ClientOptions options = new ClientOptions();

    private final Console console;

    RulesListCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws InterruptedException, ExecutionException {
        RuleLines lines = new RuleLines(console, options.json());
        try (Rules rules = Rules.connect(options)) {
            rules.forEach(each -> each.startsWith(prefix) && (topic.isEmpty() || topic.startsWith(each)), lines::print);
        }
        return ExitCode.DONE;
    }
}
