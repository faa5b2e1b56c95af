package io.braid.cli.rules;

import io.braid.broker.operations.ConfigChanges;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.Confirmation;
import io.braid.cli.units.Units;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "set",
        description =
                "Create or update the rule for a topic name prefix. Settings that you do not specify remain unchanged.")
final class RulesSetCommand extends ClientCommand {

    @Parameters(
            index = "0",
            paramLabel = "PREFIX",
            description = "The topic name prefix, such as 'devices.' (including the dot).")
    private String prefix;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "KEY=VALUE",
            description = "Any topic config, or auto.create.topics.enable, num.partitions, default.replication.factor"
                    + " or empty.topic.retention.ms. Values accept units, as in retention.ms=7d.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    protected void run() {
        settings = Units.plain(settings);
        Rules rules = new Rules(options, connect());
        ConfigChanges changes = new ConfigChanges(settings, List.of());
        rules.editor(prefix, changes).confirmAndApply(console, options, confirmation, false);
        Rules.format(prefix, settings, this::print);
    }
}
