package io.braid.perf.transactions;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.ClusterBenchmark;
import io.braid.perf.wire.Api;
import io.braid.perf.wire.Connection;
import io.braid.perf.wire.RequestWindow;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
        RequestWindow window = new RequestWindow(connection, Api.INIT_PRODUCER_ID, IN_FLIGHT);
        Deque<Integer> waiting = IntStream.range(0, count).boxed().collect(Collectors.toCollection(ArrayDeque::new));
        while (!waiting.isEmpty()) {
            int number = waiting.remove();
            var request = new InitProducerIdRequestData().setTransactionalId(run + number);
            window.send(request.setTransactionTimeoutMs(TIMEOUT_MS), (body, tookNs) -> {
                Errors error = Errors.forCode(Api.INIT_PRODUCER_ID.parse(body).errorCode());
                if (error.exception() instanceof RetriableException) { // The coordinator is still loading.
                    waiting.addFirst(number);
                } else if (error != Errors.NONE) {
                    throw error.exception(
                            "the broker rejected a transactional id; this command requires a single-broker cluster");
                }
            });
            if (waiting.isEmpty()) {
                window.drain();
            }
        }
    }
}
