package io.braid.cli.shards;

import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.ShardView;
import io.braid.controller.Command.CordonBroker;
import io.braid.controller.balance.Balancer;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "drain",
        description = "Cordon a broker and move all replicas off it, whether or not it is running. You can then"
                + " remove the broker.")
final class ShardsDrainCommand extends PlanCommand {
    @Parameters(paramLabel = "BROKER", description = "The broker id.")
    private int broker;

    @Override
    protected void run(OperatorClient client) throws IOException, InterruptedException {
        if (!dryRun()) {
            client.submit(new CordonBroker(broker, true));
        }
        ShardView view = ShardView.take(client, 0);
        if (view.image().broker(broker).isEmpty()) {
            throw CliException.failed("broker " + broker + " is not registered");
        }
        execute(client, view, Balancer.drain(view.image(), view.loads(), broker));
    }
}
