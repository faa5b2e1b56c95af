package io.braid.cli.topics;

import io.braid.broker.operator.DescribeMovesRequest;
import io.braid.broker.operator.DescribeMovesResponse;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.controller.MetadataVersion;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "moves",
        description = "List the partitions that are moving to another shard, with their progress.",
        sortOptions = false)
final class TopicsMovesCommand extends OperatorCommand {
    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "Only the partitions of this topic.")
    private String topic = "";

    TopicsMovesCommand(Console console) {
        super(console);
    }

    @Override
    protected int run(OperatorClient client) throws IOException, InterruptedException {
        printMoves(this, describe(client, topic));
        return ExitCode.DONE;
    }

    static DescribeMovesResponse describe(OperatorClient client, String topic)
            throws IOException, InterruptedException {
        if (client.describe("").image().metadataVersion() < MetadataVersion.PARTITION_MOVES) {
            throw CliException.failed("partition moves require metadata.version " + MetadataVersion.PARTITION_MOVES
                    + "; once every node runs this release, run braid features upgrade");
        }
        return client.send(new DescribeMovesRequest(topic), DescribeMovesResponse.class);
    }

    static void printMoves(OperatorCommand command, DescribeMovesResponse response) {
        for (DescribeMovesResponse.Move move : response.moves()) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("topic", move.topic());
            line.put("partition", move.partition());
            line.put("from-shard", move.fromShard());
            line.put("to-shard", move.toShard());
            line.put("to", move.replicas());
            line.put("automatic", move.automatic());
            line.put("state", move.begun() ? "copying" : "waiting");
            if (move.offsets() > 0) {
                line.put("copied-percent", (int) (100.0 * (move.offsets() - move.offsetsLeft()) / move.offsets()));
                line.put("offsets-left", move.offsetsLeft());
            }
            command.print(line);
        }
        if (response.total() > response.moves().size()) {
            command.print(
                    Map.of("more-moves", response.total() - response.moves().size()));
        }
    }
}
