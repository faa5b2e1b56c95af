package io.braid.cli.rules;

import io.braid.broker.operations.ConfigChanges;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.DryRun;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = "Delete a rule or some of its settings. The topics remain, and their other settings and"
                + " defaults apply.")
final class RulesDeleteCommand extends ClientCommand {

    @Parameters(index = "0", paramLabel = "PREFIX", description = "The rule's prefix, as shown by 'braid rules list'.")
    private String prefix;

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "KEY", description = "Delete only these settings.")
    private List<String> keys = new ArrayList<>();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    protected void run() throws InterruptedException, ExecutionException {
        Rules rules = new Rules(options, connect());
        Set<String> set = rules.settings(prefix).keySet();
        if (set.isEmpty()) {
            throw CliException.failed("there is no rule for " + prefix + "; see braid rules list");
        }
        for (String key : keys) {
            if (!set.contains(key)) {
                throw CliException.failed("the rule for " + prefix + " does not set " + key);
            }
        }
        ConfigChanges changes = new ConfigChanges(Map.of(), keys.isEmpty() ? set : keys);
        rules.editor(prefix, changes).confirmAndApply(console, options, confirmation, dryRun.isSet());
        printChange(
                dryRun,
                "delete",
                "deleted",
                Fields.of("prefix", prefix).with("keys", keys),
                prefix + (keys.isEmpty() ? "" : " " + String.join(" ", keys)));
    }
}
