package io.braid.broker.node.queue;

import static io.braid.broker.node.RawShareMember.SESSIONLESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.RawShareMember;
import io.braid.broker.node.RawShareMember.Acquired;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Queues with {@code latest} on a wide topic, whose surveys wait for the reader threads. */
@Timeout(240)
class QueueStartTest {
    private static final String TOPIC = "wide";
    private static final int GROUPS = 10;

    private volatile CompletableFuture<Void> readersMayRun = CompletableFuture.completedFuture(null);

    @Test
    void everyQueueStartsAtItsFirstFetch(@TempDir Path directory) throws Exception {
        // A pool that is this large starts a thread for every read.
        try (TestNode node = TestNode.start(runtime(), directory, "num.io.threads", "1024", "shards.per.pool", "1");
                Admin admin = node.admin();
                var producer = node.producer("enable.idempotence", "false")) {
            Uuid id = admin.createTopics(List.of(new NewTopic(TOPIC, 100, (short) 1)))
                    .topicId(TOPIC)
                    .get();
            write(producer, 0, 0, 1);
            Waits.await("the first queue").until(() -> {
                write(producer, 1);
                return !fetch(node, id, "first").isEmpty();
            });

            readersMayRun = new CompletableFuture<>();
            try {
                for (int group = 0; group < GROUPS; group++) {
                    assertThat(fetch(node, id, "group-" + group)).isEmpty();
                }
                write(producer, 0, 2, 0);
            } finally {
                readersMayRun.complete(null);
            }

            for (int group = 0; group < GROUPS; group++) {
                String name = "group-" + group;
                List<Acquired> received = new ArrayList<>();
                Waits.await("the records of " + name).until(() -> {
                    received.addAll(fetch(node, id, name));
                    return received.size() >= 3;
                });
                assertThat(received)
                        .containsExactlyInAnyOrder(new Acquired(0, 2, 1), new Acquired(0, 3, 1), new Acquired(2, 0, 1));
            }
        }
    }

    private static void write(KafkaProducer<byte[], byte[]> producer, int... partitions) throws Exception {
        for (int partition : partitions) {
            producer.send(new ProducerRecord<>(TOPIC, partition, null, new byte[1]))
                    .get();
        }
    }

    private static List<Acquired> fetch(TestNode node, Uuid topicId, String group) throws IOException {
        try (var member = new RawShareMember(node.bootstrap(), group, "member", topicId, 3)) {
            return RawShareMember.acquired(
                    member.call(member.request(SESSIONLESS, 100).setMaxWaitMs(0)));
        }
    }

    private NodeRuntime runtime() {
        NodeRuntime real = NodeRuntime.SYSTEM;
        return new NodeRuntime(
                real.clock(),
                real.random(),
                real.fastRandom(),
                real.timers(),
                this::thread,
                real.loopThreads(),
                real.transport());
    }

    private Thread thread(Runnable task) {
        return new Thread(() -> {
            if (Thread.currentThread().getName().startsWith("braid-reader")) {
                readersMayRun.join();
            }
            task.run();
        });
    }
}
