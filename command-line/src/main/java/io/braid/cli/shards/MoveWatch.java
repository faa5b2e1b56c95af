package io.braid.cli.shards;

import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.cli.operator.ShardView;
import io.braid.image.ShardImage;
import java.io.IOException;
import java.util.List;

/** Waits for shard moves to complete and prints their progress. */
final class MoveWatch {
    private static final long INTERVAL_MS = 1_000;

    private final OperatorCommand command;

    MoveWatch(OperatorCommand command) {
        this.command = command;
    }

    /** Prints the shards that are still moving about once per second, until all moves have completed. */
    void await(OperatorClient client, List<Integer> shards) throws IOException, InterruptedException {
        while (true) {
            ShardView view = ShardView.take(client, INTERVAL_MS);
            List<ShardImage> moving =
                    view.shards(shards).stream().filter(ShardImage::moving).toList();
            if (shards.isEmpty() || moving.isEmpty()) {
                return;
            }
            moving.forEach(shard -> command.print(view.line(shard)));
            command.flush();
        }
    }
}
