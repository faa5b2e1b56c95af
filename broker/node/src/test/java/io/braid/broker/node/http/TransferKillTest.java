package io.braid.broker.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Transfers money on three nodes while responses are lost and a node is killed. */
@Timeout(300)
class TransferKillTest {
    private static final int ACCOUNTS = 8;
    private static final int CLIENTS = 3;
    private static final int TRANSFERS_PER_PHASE = 15;

    private final List<TestHttpClient> nodes = new ArrayList<>();
    private final Map<String, Command> applied = new ConcurrentHashMap<>();
    private volatile boolean stopped;

    private record Command(String body, JsonNode result) {}

    @Test
    void eachTransferIsAppliedOnceAndTheTotalIsConserved(@TempDir Path data) throws Exception {
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        try (TestCluster<NodeProcess> cluster =
                TestCluster.processes(data, 3, "shards.per.pool", "3", "transaction.state.log.num.partitions", "3")) {
            cluster.createTopic("accounts", 3, Map.of("key.index", "true", "key.partitioner", "murmur2"));
            cluster.awaitInSync("accounts", 3);
            IntStream.rangeClosed(1, 3)
                    .forEach(id -> nodes.add(new TestHttpClient(cluster.node(id).adminAddress())));
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                Random random = new Random(i);
                running.add(clients.submit(() -> transferUntilStopped(random)));
            }

            awaitTransfers(running);
            cluster.take(cluster.leader("accounts")).kill();
            awaitTransfers(running);
            stopped = true;
            for (Future<?> client : running) {
                client.get();
            }

            verify(new Random(0));
        } finally {
            clients.shutdownNow();
        }
    }

    private void awaitTransfers(List<Future<?>> running) {
        int goal = applied.size() + TRANSFERS_PER_PHASE;
        Waits.awaitLong(goal + " transfers")
                .until(() -> applied.size() >= goal || running.stream().anyMatch(Future::isDone));
    }

    private Void transferUntilStopped(Random random) throws InterruptedException {
        while (!stopped) {
            String id = Long.toHexString(random.nextLong());
            int[] accounts = random.ints(0, ACCOUNTS).distinct().limit(2).toArray();
            int amount = 1 + random.nextInt(100);
            Reply reply;
            String body;
            do {
                body = "{'appends': [" + posting(random, id, accounts[0], -amount) + ", "
                        + posting(random, id, accounts[1], amount) + "]}";
                reply = send(random, "POST", "/v1/append", body, "idempotency-key", id);
                assertThat(reply.status()).as(reply.text()).isIn(200, 412);
                if (reply.status() == 200) {
                    JsonNode result = reply.json().get("appends");
                    assertThat(applied.computeIfAbsent(id, unused -> new Command(null, result))
                                    .result())
                            .isEqualTo(result);
                    for (int account : accounts) {
                        assertThat(load(random, account).findValuesAsText("transfer"))
                                .contains(id);
                    }
                }
            } while (reply.status() == 412 || random.nextInt(4) == 0); // as if the response were lost
            applied.put(id, new Command(body, applied.get(id).result()));
        }
        return null;
    }

    /** Loads the account again, so that only the condition changes between attempts. */
    private String posting(Random random, String id, int account, int amount) throws InterruptedException {
        return "{'topic': 'accounts', 'key': 'k" + account + "', 'ifVersion': "
                + load(random, account).get("version") + ", 'records': [{'value': {'transfer': '" + id + "', 'amount': "
                + amount + "}}]}";
    }

    private JsonNode load(Random random, int account) throws InterruptedException {
        return KeyCases.ok(send(random, "GET", "/v1/topics/accounts/keys/k" + account, ""));
    }

    /** Repeats a request on random nodes until one responds with a final status. */
    private Reply send(Random random, String method, String path, String body, String... headers)
            throws InterruptedException {
        while (true) {
            try {
                Reply reply = nodes.get(random.nextInt(nodes.size())).send(method, path, body, headers);
                if (reply.status() != 503 && reply.status() != 504) {
                    return reply;
                }
            } catch (IOException e) {
                // the node is down
            }
            Thread.sleep(20);
        }
    }

    private void verify(Random random) throws InterruptedException {
        for (Map.Entry<String, Command> command : applied.entrySet()) {
            JsonNode retry = KeyCases.ok(
                    send(random, "POST", "/v1/append", command.getValue().body(), "idempotency-key", command.getKey()));
            assertThat(retry.get("appends")).isEqualTo(command.getValue().result());
            assertThat(retry.get("duplicate").asBoolean()).isTrue();
        }
        Map<String, List<Integer>> amounts = new HashMap<>();
        for (int account = 0; account < ACCOUNTS; account++) {
            for (JsonNode posting : load(random, account).findValues("value")) {
                amounts.computeIfAbsent(posting.get("transfer").asText(), unused -> new ArrayList<>())
                        .add(posting.get("amount").asInt());
            }
        }
        assertThat(amounts.keySet()).isEqualTo(applied.keySet());
        amounts.forEach((id, both) -> assertThat(both).as(id).containsExactly(both.get(0), -both.get(0)));
    }
}
