package io.braid.cli.brokers;

import io.braid.broker.operator.RestartCheck;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "restart-check",
        description = "Check whether a broker can be stopped without disruption. Exits with 0 if it can; otherwise"
                + " prints the reasons and exits with 1.",
        sortOptions = false)
final class BrokersRestartCheckCommand extends OperatorCommand {
    @Parameters(paramLabel = "ID", description = "The broker id.")
    private int id;

    BrokersRestartCheckCommand(Console console) {
        super(console);
    }

    @Override
    protected int run(OperatorClient client) throws IOException, InterruptedException {
        List<RestartCheck.Reason> reasons = client.restartCheck(id);
        if (json()) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("broker", id);
            line.put("safe", reasons.isEmpty());
            line.put(
                    "reasons",
                    reasons.stream()
                            .map(reason -> Map.of("kind", reason.kind(), "message", reason.message()))
                            .toList());
            print(line);
        } else if (reasons.isEmpty()) {
            text("broker " + id + " may be stopped");
        } else {
            reasons.forEach(reason -> text("broker " + id + " must not be stopped: " + reason.message()));
        }
        return reasons.isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }
}
