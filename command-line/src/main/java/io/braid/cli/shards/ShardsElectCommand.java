package io.braid.cli.shards;

import io.braid.cli.console.CliException;
import io.braid.cli.console.Confirmation;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.cli.operator.OperatorException;
import io.braid.cli.operator.ShardView;
import io.braid.controller.Command.ElectLeaders;
import io.braid.controller.Command.ElectReplica;
import io.braid.controller.Command.Election;
import io.braid.controller.CommandResult;
import io.braid.controller.MetadataVersion;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "elect",
        description = {
            "Move leadership of shards to their preferred leaders.",
            "With --unclean, elect the running replica with the newest log for each shard that has no leader, even if"
                    + " that replica is not in sync. All replicas then delete the records that it lacks, including"
                    + " acknowledged ones. Use this only if the other logs will not come back, and compare the replicas"
                    + " first with 'braid shards replicas'."
        })
final class ShardsElectCommand extends OperatorCommand {
    @Parameters(paramLabel = "SHARD", arity = "0..*", description = "The shard ids, as shown by 'braid shards list'.")
    private List<Integer> ids = new ArrayList<>();

    @Option(names = "--all", description = "All shards that need an election.")
    private boolean all;

    @Option(names = "--unclean", description = "Allow out-of-sync replicas to lead shards that have no leader.")
    private boolean unclean;

    @Option(
            names = "--replica",
            paramLabel = "BROKER",
            description = "With --unclean, elect this broker, even if the shard has a leader.")
    private Optional<Integer> replica = Optional.empty();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    protected void check() {
        if (replica.isPresent() && (!unclean || all)) {
            throw CliException.usage("--replica needs --unclean and shard ids");
        }
        if (ids.isEmpty() != all) {
            throw CliException.usage("specify either shard ids or --all");
        }
    }

    @Override
    protected void run(OperatorClient client) {
        if (unclean) {
            ShardView view = ShardView.take(client, 0);
            if (replica.isPresent() || view.image().metadataVersion() >= MetadataVersion.FORCED_ELECTIONS) {
                force(client, view);
                return;
            }
        }
        CommandResult result = client.submit(new ElectLeaders(unclean ? Election.UNCLEAN : Election.PREFERRED, ids));
        for (CommandResult.Item item : result.items()) {
            print(Fields.of("shard", Integer.parseInt(item.name()))
                    .with("outcome", item.ok() ? "elected" : wasNeeded(item) ? "refused" : "not-needed"));
            if (!item.ok() && wasNeeded(item)) {
                fail(item.message());
            }
        }
    }

    private void force(OperatorClient client, ShardView view) {
        Map<ReplicaLogs, Integer> winners = new LinkedHashMap<>();
        for (ShardImage shard : view.shards(ids)) {
            ReplicaLogs logs = new ReplicaLogs(shard, view.now());
            if (replica.isPresent() || shard.leader() == ShardImage.NO_LEADER) {
                replica.or(logs::newest)
                        .ifPresentOrElse(
                                broker -> winners.put(logs, broker),
                                () -> refuse(
                                        shard,
                                        "none of the replicas " + shard.replicas() + " of shard " + shard.id()
                                                + " is running with an open log"));
            } else if (!all) {
                print(Fields.of("shard", shard.id()).with("outcome", "not-needed"));
            }
        }
        if (!winners.isEmpty()) {
            confirmation.require(console, effect(winners));
        }
        winners.forEach((logs, broker) -> {
            ShardImage shard = logs.shard();
            try {
                client.submit(new ElectReplica(shard.id(), shard.version(), broker));
                print(Fields.of("shard", shard.id()).with("outcome", "elected"));
            } catch (OperatorException e) {
                refuse(shard, e.getMessage());
            }
        });
    }

    private static String effect(Map<ReplicaLogs, Integer> winners) {
        StringBuilder text = new StringBuilder("deletes every record that the new leader lacks:");
        winners.forEach(
                (logs, broker) -> text.append("\n  shard " + logs.shard().id() + " elects broker " + broker + "; "
                        + logs.shard().replicas().stream().map(logs::describe).collect(Collectors.joining(", "))));
        return text.toString();
    }

    private void refuse(ShardImage shard, String reason) {
        print(Fields.of("shard", shard.id()).with("outcome", "refused"));
        fail(reason);
    }

    private static boolean wasNeeded(CommandResult.Item item) {
        return item.error() != Errors.ELECTION_NOT_NEEDED;
    }
}
