package io.braid.broker.node.http;

import static io.braid.broker.node.Waits.FAST_POLL;
import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.Ports;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the node while one client follows a topic and another appends events conditionally, each at the expected
 * offset.
 */
@Timeout(300)
class HttpKillTest {
    private static final int EVENTS = 120;
    private static final int KILLS = 2;

    @TempDir
    Path data;

    @Test
    void noEventIsLostOrDuplicated() throws Exception {
        String address = "127.0.0.1:" + Ports.freePort();
        NodeProcess node = NodeProcess.startWithHeap("256m", data, "admin.listener", address);
        TestHttpClient http = new TestHttpClient(address);
        assertThat(http.post("/v1/topics", "{'name': 'order'}").status()).isEqualTo(201);
        try (RecordStreamFollower reader = new RecordStreamFollower(http, "/v1/topics/order/records")) {
            int next = 0;
            for (int part = 0; part <= KILLS; part++) {
                int until = EVENTS * (part + 1) / (KILLS + 1);
                Thread killer = null;
                if (part < KILLS) {
                    NodeProcess victim = node;
                    int seen = until - 10;
                    killer = new Thread(() -> killOnce(victim, reader, seen));
                    killer.start();
                }
                while (next < until) {
                    next = write(http, next);
                    if (killer != null && !node.isAlive()) {
                        node = NodeProcess.startWithHeap("256m", data, "admin.listener", address);
                    }
                }
                if (killer != null) {
                    killer.join();
                    node = node.isAlive() ? node : NodeProcess.startWithHeap("256m", data, "admin.listener", address);
                }
            }
            awaitLong("all events are delivered").until(() -> reader.records().size() >= EVENTS);
            List<Integer> expected = new ArrayList<>();
            List<Integer> read = new ArrayList<>();
            for (int i = 0; i < EVENTS; i++) {
                expected.add(i);
            }
            for (JsonNode record : reader.records()) {
                read.add(record.at("/value/event").asInt(-1));
            }
            assertThat(read).isEqualTo(expected);
        } finally {
            node.close();
        }
    }

    private static void killOnce(NodeProcess node, RecordStreamFollower reader, int seen) {
        awaitLong(seen + " events are delivered")
                .pollInterval(FAST_POLL)
                .until(() -> reader.records().size() >= seen);
        try {
            node.kill();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Writes the next event and returns the number of the event to write after it. A write without a response is
     * retried; its condition prevents a duplicate.
     */
    private static int write(TestHttpClient http, int next) throws InterruptedException {
        try {
            Reply reply = http.post(
                    "/v1/topics/order/records", "{'value': {'event': " + next + "}}", "if-match", "\"" + next + "\"");
            if (reply.status() == 200) {
                return next + 1;
            }
            if (reply.status() == 412) {
                assertThat(reply.json().at("/error/end").asInt())
                        .as("there is no other writer")
                        .isEqualTo(next + 1);
                return next + 1;
            }
            assertThat(reply.status()).as(reply.text()).isGreaterThanOrEqualTo(500);
        } catch (IOException e) {
            // the node is down
        }
        Thread.sleep(20);
        return next;
    }
}
