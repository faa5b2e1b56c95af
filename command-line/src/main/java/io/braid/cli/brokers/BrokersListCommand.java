package io.braid.cli.brokers;

import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.cli.operator.ShardView;
import picocli.CommandLine.Command;

@Command(name = "list", description = "List the registered brokers with their state, shard counts and size.")
final class BrokersListCommand extends OperatorCommand {

    @Override
    protected void run(OperatorClient client) {
        ShardView view = ShardView.take(client, 0);
        view.caveat().ifPresent(console::error);
        BrokerLines lines = new BrokerLines(client, view);
        view.image().brokers().forEach(broker -> printRow(lines.of(broker)));
    }
}
