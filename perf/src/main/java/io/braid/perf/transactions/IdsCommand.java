package io.braid.perf.transactions;

import io.braid.perf.measure.BrokerOptions;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.wire.Connection;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf transactions ids}: measures the cost of idle transactional ids. */
@Command(
        name = "ids",
        description = "Initialize many transactional ids on a single-broker cluster, using raw requests over one"
                + " connection. With --pid, reports their heap usage.")
final class IdsCommand extends PerfCommand {
    private static final short FIND_VERSION = 4;
    private static final short INIT_VERSION = 4;
    private static final byte TRANSACTION = 1;
    private static final int TIMEOUT_MS = 60_000;
    private static final int IN_FLIGHT = 64;

    @Mixin
    private BrokerOptions options;

    @Option(
            names = "--ids",
            defaultValue = "100000",
            description = "Number of transactional ids (default: ${DEFAULT-VALUE}).")
    private int ids;

    @Override
    public Integer call() throws Exception {
        require(ids >= 1, "--ids must be at least 1");
        String run = "ids-" + Long.toString(System.nanoTime(), 36) + "-";
        Map<String, Object> client = options.brokers().forKafka();
        try (Admin admin = Admin.create(client);
                Connection connection = new Connection(options.address(spec), options.brokers())) {
            ResultLine line = options.line("transactions-ids", admin).put("ids", ids);
            awaitCoordinator(connection, run);
            initialize(connection, run + "first-", Math.min(ids, IN_FLIGHT));
            Optional<Long> before = options.heapAfterGc();
            long startNs = System.nanoTime();
            initialize(connection, run, ids);
            line.put("idsPerS", ids / ((System.nanoTime() - startNs) / 1e9));
            Optional<Long> after = options.heapAfterGc();
            if (before.isPresent() && after.isPresent()) {
                line.put("heapBytesPerId", (double) (after.get() - before.get()) / ids);
            }
            print(line);
            return 0;
        }
    }

    /** Waits for a coordinator. The first lookup creates the transaction state topic. */
    private static void awaitCoordinator(Connection connection, String run) throws IOException, InterruptedException {
        Errors error;
        do {
            connection.send(
                    ApiKeys.FIND_COORDINATOR,
                    FIND_VERSION,
                    new FindCoordinatorRequestData().setKeyType(TRANSACTION).setCoordinatorKeys(List.of(run)));
            FindCoordinatorResponseData response = new FindCoordinatorResponseData(
                    new ByteBufferAccessor(connection.receive(ApiKeys.FIND_COORDINATOR, FIND_VERSION)), FIND_VERSION);
            error = Errors.forCode(response.coordinators().get(0).errorCode());
            TimeUnit.MILLISECONDS.sleep(50);
        } while (error != Errors.NONE);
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
        connection.send(
                ApiKeys.INIT_PRODUCER_ID,
                INIT_VERSION,
                new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(TIMEOUT_MS));
        requested.add(id);
    }

    private static boolean receiveInit(Connection connection) throws IOException {
        Errors error = Errors.forCode(new InitProducerIdResponseData(
                        new ByteBufferAccessor(connection.receive(ApiKeys.INIT_PRODUCER_ID, INIT_VERSION)),
                        INIT_VERSION)
                .errorCode());
        if (error == Errors.NONE || error.exception() instanceof RetriableException) {
            return error == Errors.NONE;
        }
        throw error.exception("the broker rejected a transactional id; this command requires a single-broker cluster");
    }
}
