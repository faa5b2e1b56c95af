package io.braid.cli.shards;

import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.controller.Command.ElectLeaders;
import io.braid.controller.Command.Election;
import io.braid.controller.CommandResult;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "elect",
        description = {
            "Move leadership of shards to their preferred leaders.",
            "With --unclean, elect a running replica for each shard that has no leader, even if that"
                    + " replica is not in sync. Records that it lacks are lost, including acknowledged ones. Use"
                    + " this only if the last in-sync replicas will not come back."
        })
final class ShardsElectCommand extends OperatorCommand {
    @Parameters(paramLabel = "SHARD", arity = "0..*", description = "The shard ids, as shown by 'braid shards list'.")
    private List<Integer> ids = new ArrayList<>();

    @Option(names = "--all", description = "All shards that need an election.")
    private boolean all;

    @Option(names = "--unclean", description = "Allow out-of-sync replicas to lead shards that have no leader.")
    private boolean unclean;

    @Override
    protected void check() {
        if (ids.isEmpty() != all) {
            throw CliException.usage("specify either shard ids or --all");
        }
    }

    @Override
    protected void run(OperatorClient client) {
        CommandResult result = client.submit(new ElectLeaders(unclean ? Election.UNCLEAN : Election.PREFERRED, ids));
        for (CommandResult.Item item : result.items()) {
            print(Fields.of("shard", Integer.parseInt(item.name()))
                    .with("outcome", item.ok() ? "elected" : wasNeeded(item) ? "refused" : "not-needed"));
            if (!item.ok() && wasNeeded(item)) {
                fail(item.message());
            }
        }
    }

    private static boolean wasNeeded(CommandResult.Item item) {
        return item.error() != Errors.ELECTION_NOT_NEEDED;
    }
}
