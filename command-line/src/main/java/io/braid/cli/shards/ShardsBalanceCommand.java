package io.braid.cli.shards;

import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.ShardView;
import io.braid.controller.balance.Balancer;
import io.braid.controller.balance.Goal;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "balance",
        description = {
            "Move shards to balance the load across running, uncordoned brokers.",
            "Prints the moves, each broker's load before and after, and the bytes to copy compared with"
                    + " the lower bound for any such plan."
        })
final class ShardsBalanceCommand extends PlanCommand {
    @Option(
            names = "--by",
            paramLabel = "GOAL",
            defaultValue = "bytes",
            description = "What to balance: bytes (stored size), rate (write rate) or leaders (copies no data)."
                    + " Default: bytes.")
    private Goal goal;

    @Option(
            names = "--tolerance",
            paramLabel = "PERCENT",
            defaultValue = "5",
            description = "The allowed deviation of a broker from the average. Default: 5.")
    private int tolerancePercent;

    @Option(
            names = "--sample",
            paramLabel = "SECONDS",
            description = "With --by rate, measure write rates over SECONDS. Default: 5.")
    private Duration sample = Duration.ofSeconds(5);

    @Override
    protected void check() {
        if (tolerancePercent < 0 || tolerancePercent > 100) {
            throw CliException.usage("--tolerance must be between 0 and 100");
        }
    }

    @Override
    protected void run(OperatorClient client) {
        ShardView view = ShardView.take(client, goal == Goal.RATE ? Math.max(1000, sample.toMillis()) : 0);
        execute(client, view, Balancer.balance(view.image(), view.loads(), goal, tolerancePercent / 100.0));
    }
}
