package io.braid.cli.brokers;

import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.controller.Command.CordonBroker;
import io.braid.controller.Command.UnregisterBroker;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Base class of the commands that change one broker and print the outcome. */
abstract class BrokersChangeCommand extends OperatorCommand {
    @Parameters(paramLabel = "ID", description = "The broker id.")
    private int id;

    private final String outcome;

    BrokersChangeCommand(Console console, String outcome) {
        super(console);
        this.outcome = outcome;
    }

    abstract io.braid.controller.Command command(int broker);

    @Override
    protected int run(OperatorClient client) throws IOException, InterruptedException {
        client.submit(command(id));
        outcome(outcome, id);
        return ExitCode.DONE;
    }

    @Command(
            name = "cordon",
            description = "Stop assigning replicas to a broker, and prefer other brokers as leaders. The broker keeps"
                    + " its current replicas.",
            sortOptions = false)
    static final class Cordon extends BrokersChangeCommand {
        Cordon(Console console) {
            super(console, "cordoned");
        }

        @Override
        io.braid.controller.Command command(int broker) {
            return new CordonBroker(broker, true);
        }
    }

    @Command(
            name = "uncordon",
            description = "Allow replicas to be assigned to a cordoned broker again.",
            sortOptions = false)
    static final class Uncordon extends BrokersChangeCommand {
        Uncordon(Console console) {
            super(console, "uncordoned");
        }

        @Override
        io.braid.controller.Command command(int broker) {
            return new CordonBroker(broker, false);
        }
    }

    @Command(
            name = "remove",
            description = "Unregister a stopped broker that has no replicas. Run 'braid shards drain' first.",
            sortOptions = false)
    static final class Remove extends BrokersChangeCommand {
        Remove(Console console) {
            super(console, "removed");
        }

        @Override
        io.braid.controller.Command command(int broker) {
            return new UnregisterBroker(broker);
        }
    }
}
