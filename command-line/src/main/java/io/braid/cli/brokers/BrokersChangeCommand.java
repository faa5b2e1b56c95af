package io.braid.cli.brokers;

import io.braid.cli.console.CliException;
import io.braid.cli.console.DryRun;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.cli.operator.OperatorException;
import io.braid.controller.Command.CordonBroker;
import io.braid.controller.Command.UnregisterBroker;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.protocol.json.Fields;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Base class of the commands that change one broker and print the outcome. */
abstract class BrokersChangeCommand extends OperatorCommand {
    @Parameters(paramLabel = "ID", description = "The broker id.")
    int id;

    void submit(OperatorClient client, io.braid.controller.Command command, String outcome) {
        client.submit(command);
        printOutcome(outcome, Fields.of("broker", id), "broker " + id);
    }

    @Command(
            name = "cordon",
            description = "Stop assigning replicas to a broker, and prefer other brokers as leaders. The broker keeps"
                    + " its current replicas.")
    static final class Cordon extends BrokersChangeCommand {
        @Override
        protected void run(OperatorClient client) {
            submit(client, new CordonBroker(id, true), "cordoned");
        }
    }

    @Command(name = "uncordon", description = "Allow replicas to be assigned to a cordoned broker again.")
    static final class Uncordon extends BrokersChangeCommand {
        @Override
        protected void run(OperatorClient client) {
            submit(client, new CordonBroker(id, false), "uncordoned");
        }
    }

    @Command(
            name = "remove",
            description = "Unregister a stopped broker that has no replicas. Run 'braid shards drain' first.")
    static final class Remove extends BrokersChangeCommand {
        @Mixin
        private DryRun dryRun = new DryRun();

        @Override
        protected void run(OperatorClient client) {
            if (dryRun.isSet()) {
                obstacle(client.describe("").image()).ifPresent(problem -> {
                    throw CliException.failed(problem);
                });
                print(Fields.of("broker", id).with("outcome", "planned"), "would remove broker " + id);
                return;
            }
            try {
                submit(client, new UnregisterBroker(id), "removed");
            } catch (OperatorException e) {
                throw CliException.failed(obstacle(client.describe("").image()).orElseThrow(() -> e), e);
            }
        }

        /** Returns the reason why the controller rejects the removal, and the fix. */
        private Optional<String> obstacle(ClusterImage image) {
            Optional<BrokerImage> broker = image.broker(id);
            if (broker.isEmpty()) {
                return Optional.of("broker " + id + " is not registered; see braid brokers list");
            }
            long replicas = image.shards().stream()
                    .filter(shard -> shard.replicas().contains(id))
                    .count();
            if (replicas > 0) {
                return Optional.of("broker " + id + " holds replicas of " + replicas
                        + " shards; run 'braid shards drain " + id + " --wait', then stop the broker");
            }
            return broker.get().fenced()
                    ? Optional.empty()
                    : Optional.of("broker " + id + " is running; stop it first");
        }
    }
}
