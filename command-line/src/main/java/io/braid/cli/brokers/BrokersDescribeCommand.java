package io.braid.cli.brokers;

import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.cli.operator.ShardView;
import io.braid.image.BrokerImage;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "describe", description = "Show a broker's endpoints, supported features and shards.")
final class BrokersDescribeCommand extends OperatorCommand {
    @Parameters(paramLabel = "ID", description = "The broker id.")
    private int id;

    @Override
    protected void run(OperatorClient client) {
        ShardView view = ShardView.take(client, 0);
        view.caveat().ifPresent(console::error);
        BrokerImage broker =
                view.image().broker(id).orElseThrow(() -> CliException.failed("broker " + id + " is not registered"));
        Map<String, Object> line = new BrokerLines(client, view).of(broker);
        line.put("epoch", broker.epoch());
        line.put(
                "endpoints",
                broker.endpoints().stream()
                        .map(at -> at.listener() + "://" + at.host() + ":" + at.port())
                        .toList());
        line.put(
                "features",
                broker.features().stream()
                        .map(range -> range.name() + ":" + range.min() + "-" + range.max())
                        .toList());
        print(line);
        view.image().shards().stream()
                .filter(shard -> shard.replicas().contains(id))
                .forEach(shard -> print(view.line(shard)));
    }
}
