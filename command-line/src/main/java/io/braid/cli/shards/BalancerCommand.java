package io.braid.cli.shards;

import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.controller.balance.BalancerStatus;
import io.braid.protocol.json.Fields;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code braid balancer} command. */
@Command(
        name = "balancer",
        description = {
            "Show the brokers' loads, and the balancer's moves with their reasons.",
            "To switch it, run 'braid brokers alter --all --config balancer.mode=MODE' with on, advise or off."
        })
public final class BalancerCommand extends OperatorCommand {
    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "20",
            description = "Show the newest N decisions. Default: 20.")
    private int limit;

    @Override
    protected void check() {
        if (limit < 0) {
            throw CliException.usage("--limit must not be negative, but is " + limit);
        }
    }

    @Override
    protected void run(OperatorClient client) {
        BalancerStatus status = client.balancer();
        List<BalancerStatus.Entry> decisions =
                status.decisions().stream().limit(limit).toList();
        if (json()) {
            print(status.withDecisions(decisions).fields());
            return;
        }
        print(Fields.of("mode", status.mode()).with("state", status.state()));
        status.notes().forEach(note -> console.line("  " + note));
        status.brokers().forEach(broker -> print(broker.fields()));
        for (BalancerStatus.Entry entry : decisions) {
            console.line(Instant.ofEpochSecond(entry.timeMs() / 1000) + " " + entry.outcome() + ": "
                    + entry.remedy().action());
            console.line("  because " + entry.remedy().reason());
        }
    }
}
