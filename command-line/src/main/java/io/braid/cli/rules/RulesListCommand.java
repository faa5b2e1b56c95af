package io.braid.cli.rules;

import io.braid.cli.connection.ClientCommand;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "list", description = "List the rules and their settings.")
final class RulesListCommand extends ClientCommand {

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Only rules whose prefix starts with this string.")
    private String prefix = "";

    @Option(names = "--topic", paramLabel = "NAME", description = "Only rules that apply to a topic with this name.")
    private String topic = "";

    @Override
    protected void run() throws InterruptedException, ExecutionException {
        Rules rules = new Rules(options, connect());
        rules.forEach(
                each -> each.startsWith(prefix) && (topic.isEmpty() || topic.startsWith(each)),
                (rule, settings) -> Rules.format(rule, settings, this::printRow));
    }
}
