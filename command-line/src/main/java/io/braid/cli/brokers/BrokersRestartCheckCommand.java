package io.braid.cli.brokers;

import io.braid.broker.operator.RestartCheck;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "restart-check",
        description = "Check whether a broker can be stopped without disruption. Exits with 0 if it can; otherwise"
                + " prints the reasons and exits with 1.")
final class BrokersRestartCheckCommand extends OperatorCommand {
    @Parameters(paramLabel = "ID", description = "The broker id.")
    private int id;

    @Override
    protected void run(OperatorClient client) {
        List<RestartCheck.Reason> reasons = client.restartCheck(id);
        if (json()) {
            var rows = reasons.stream().map(reason -> Map.of("kind", reason.kind(), "message", reason.message()));
            print(Fields.of("broker", id).with("safe", reasons.isEmpty()).with("reasons", rows));
        } else if (reasons.isEmpty()) {
            console.line("broker " + id + " may be stopped");
        } else {
            reasons.forEach(reason -> console.line("broker " + id + " must not be stopped: " + reason.message()));
        }
        failUnless(reasons.isEmpty());
    }
}
