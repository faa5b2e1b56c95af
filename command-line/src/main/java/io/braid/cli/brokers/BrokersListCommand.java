package io.braid.cli.brokers;

import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.cli.operator.ShardView;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
        name = "list",
        description = "List the registered brokers with their state, shard counts and size.",
        sortOptions = false)
final class BrokersListCommand extends OperatorCommand {
    BrokersListCommand(Console console) {
        super(console);
    }

    @Override
    protected int run(OperatorClient client) throws IOException, InterruptedException {
        ShardView view = ShardView.take(client, 0);
        BrokerLines lines = new BrokerLines(view);
        view.image().brokers().forEach(broker -> print(lines.of(broker)));
        return ExitCode.DONE;
    }
}
