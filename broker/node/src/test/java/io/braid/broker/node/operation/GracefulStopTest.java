package io.braid.broker.node.operation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class GracefulStopTest {

    /** A stopping broker still receives metadata after it has closed its listeners and their threads. */
    @Test
    void brokerLogsNoErrorIfTheMetadataChangesWhileItStops(@TempDir Path data) throws Exception {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        try (TestCluster<TestNode> cluster = TestCluster.inThisJvm(
                data, 3, "stream.listener", "127.0.0.1:0", "mqtt.listener", "127.0.0.1:0", "shards.per.pool", "3")) {
            cluster.createTopic("t", 3, Map.of());
            cluster.awaitInSync("t", 3);
            for (String address :
                    List.of(cluster.node(3).streamAddress(), cluster.node(3).adminAddress())) {
                Waits.await("a read from all brokers")
                        .until(() -> new TestHttpClient(address)
                                        .get("/v1/topics/t/records")
                                        .status()
                                == 200);
            }
            TestHttpClient other = new TestHttpClient(cluster.node(1).adminAddress());
            root.addAppender(log);

            CompletableFuture<Void> stopped = CompletableFuture.runAsync(cluster.take(3)::close);
            for (int i = 1; !stopped.isDone(); i++) {
                other.send("PATCH", "/v1/rules/other.*", "{\"settings\": {\"retention.ms\": " + i + "}}");
            }

            stopped.join();
            assertThat(log.list)
                    .filteredOn(event -> event.getLevel().isGreaterOrEqual(Level.ERROR))
                    // braid start turns off Ratis's logging before it stops the node.
                    .filteredOn(event -> !event.getLoggerName().startsWith("org.apache.ratis"))
                    .extracting(event -> event + " " + ThrowableProxyUtil.asString(event.getThrowableProxy()))
                    .isEmpty();
        } finally {
            root.detachAppender(log);
        }
    }
}
