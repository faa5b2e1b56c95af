package io.braid.perf.transactions;

import io.braid.perf.measure.ClusterBenchmark;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.wire.Api;
import io.braid.perf.wire.Connection;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf transactions ids}: measures the cost of idle transactional ids. */
@Command(
        name = "ids",
        description = "Initialize many transactional ids on a single-broker cluster, using raw requests over one"
                + " connection. With --pid, reports their heap usage.")
final class IdsCommand extends ClusterBenchmark {
    private static final int TIMEOUT_MS = 60_000;
    private static final int IN_FLIGHT = 64;

    @Option(names = "--ids", description = "Number of transactional ids.")
    private int ids = 100_000;

    @Override
    protected void run() throws Exception {
        ResultLine line = line("transactions-ids");
        String run = newName();
        try (Connection connection = new Connection(cluster.address(spec), cluster.brokers())) {
            connection.awaitCoordinators(CoordinatorType.TRANSACTION, List.of(run));
            initialize(connection, run + "-first-", Math.min(ids, IN_FLIGHT));
            line.put("ids", ids);
            double seconds = timeWithHeap(line, "heapBytesPerId", ids, () -> initialize(connection, run + "-", ids));
            print(line.put("idsPerS", ids / seconds));
        }
    }

    private static void initialize(Connection connection, String run, int count) throws IOException {
        ArrayDeque<String> requested = new ArrayDeque<>();
        int next = 0;
        while (next < count || !requested.isEmpty()) {
            if (next < count && requested.size() < IN_FLIGHT) {
                sendInit(connection, requested, run + next++);
            } else {
                String id = requested.remove();
                if (!receiveInit(connection)) { // The coordinator is still loading.
                    sendInit(connection, requested, id);
                }
            }
        }
    }

    private static void sendInit(Connection connection, ArrayDeque<String> requested, String id) throws IOException {
        var request = new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(TIMEOUT_MS);
        connection.send(Api.INIT_PRODUCER_ID, request);
        requested.add(id);
    }

    private static boolean receiveInit(Connection connection) throws IOException {
        var response = Api.INIT_PRODUCER_ID.parse(connection.receive(Api.INIT_PRODUCER_ID));
        Errors error = Errors.forCode(response.errorCode());
        if (error == Errors.NONE || error.exception() instanceof RetriableException) {
            return error == Errors.NONE;
        }
        throw error.exception("the broker rejected a transactional id; this command requires a single-broker cluster");
    }
}
