package io.braid.cli.shards;

import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.ShardView;
import io.braid.controller.Command.CordonBroker;
import io.braid.controller.balance.Balancer;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "drain",
        description = "Cordon a broker and move all replicas off it, whether or not it is running. You can then"
                + " remove the broker.")
final class ShardsDrainCommand extends PlanCommand {
    private static final long POLL_MS = 500;
    private static final int POLLS_PER_NOTE = 20;

    @Parameters(paramLabel = "BROKER", description = "The broker id.")
    private int broker;

    @Override
    protected void run(OperatorClient client) {
        if (!dryRun()) {
            client.submit(new CordonBroker(broker, true));
        }
        ShardView view = ShardView.take(client, 0);
        if (view.image().broker(broker).isEmpty()) {
            throw CliException.failed("broker " + broker + " is not registered");
        }
        execute(client, view, Balancer.drain(view.image(), view.loads(), broker));
        if (waits()) {
            awaitDeletedLogs(client);
        }
    }

    /** The broker may hold the last copy of archived records until it has verified the object store. */
    private void awaitDeletedLogs(OperatorClient client) {
        for (int polls = 1; ; polls++) {
            List<Integer> left = ShardView.take(client, 0).removedReplicas(broker);
            if (left.isEmpty()) {
                return;
            }
            if (polls % POLLS_PER_NOTE == 0) {
                console.err()
                        .println("broker " + broker + " is verifying the archives of " + left.size()
                                + " shards before it deletes their logs; braid storage status shows any problems");
                console.err().flush();
            }
            KafkaFutures.pause(POLL_MS);
        }
    }
}
