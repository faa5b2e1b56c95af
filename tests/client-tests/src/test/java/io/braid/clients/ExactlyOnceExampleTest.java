package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.producer.CompressionCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The consume-transform-produce example processes each record exactly once, even when it is killed or fenced. */
class ExactlyOnceExampleTest extends ConsumerFixture {
    private static final int PARTITIONS = 4;
    private static final int STEP = 500;

    @TempDir
    Path directory;

    private final List<Process> applications = new ArrayList<>();
    private final List<String> invoices = new ArrayList<>();
    private BraidServer server;
    private int ordered;

    @BeforeEach
    void start() throws Exception {
        server = BraidServer.start(
                directory, "group.consumer.session.timeout.ms", "3000", "group.consumer.heartbeat.interval.ms", "500");
    }

    @AfterEach
    void stop() {
        applications.forEach(Process::destroyForcibly);
        server.close();
    }

    @Override
    String bootstrap() {
        return server.bootstrap();
    }

    private Process application() throws IOException {
        Process started = NodeProcess.java(List.of("-Xmx128m"), ExactlyOnceExample.class, List.of(bootstrap(), "1"))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        applications.add(started);
        return started;
    }

    private void moreOrders() {
        fill("orders", PARTITIONS, ordered, ordered + STEP, CompressionCodec.NONE);
        ordered += STEP;
    }

    @Test
    void everyOrderHasOneInvoice() throws Exception {
        RoundTrips.createTopic(bootstrap(), "orders", PARTITIONS, Map.of());
        RoundTrips.createTopic(bootstrap(), "invoices", PARTITIONS, Map.of());
        try (Consumer<String, String> reader =
                builder().isolation(IsolationLevel.READ_COMMITTED).build()) {
            reader.assign(partitions("invoices", PARTITIONS));
            moreOrders();
            Process killed = application();
            awaitInvoices(reader, 1);
            moreOrders();
            killed.destroyForcibly().waitFor();

            Process fenced = application();
            awaitInvoices(reader, ordered);
            Process last = application();
            while (fenced.isAlive()) {
                moreOrders();
                awaitInvoices(reader, ordered);
            }
            awaitAllCommitted();
            reader.poll(SOON).forEach(invoice -> invoices.add(invoice.value()));

            assertThat(last.isAlive()).isTrue();
            assertThat(invoices.stream().sorted().toList())
                    .isEqualTo(IntStream.range(0, ordered)
                            .mapToObj(i -> "invoice of value-" + i)
                            .sorted()
                            .toList());
        }
    }

    private void awaitInvoices(Consumer<String, String> reader, int count) {
        await(
                () -> {
                    for (ConsumerRecord<String, String> invoice : reader.poll(SOON)) {
                        invoices.add(invoice.value());
                    }
                    return invoices.size() >= count;
                },
                () -> "only " + invoices.size() + " of " + count);
    }

    /** Waits until all input is committed, by which time any duplicate would have been written. */
    private void awaitAllCommitted() {
        try (Consumer<String, String> group = builder().group("invoicing").build()) {
            await(
                    () -> group.committed(partitions("orders", PARTITIONS)).values().stream()
                                    .mapToLong(OffsetAndMetadata::offset)
                                    .sum()
                            == ordered,
                    () -> "committed " + group.committed(partitions("orders", PARTITIONS)));
        }
    }
}
