package io.braid.simulation.topics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.ledger.Write;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import org.apache.kafka.clients.producer.ProducerRecord;

/** An idempotent producer with a random codec, which sends bursts of records on request. */
public final class TopicWriter extends Actor {

    private final String name;
    private final SeededRandom random;
    private final SimProcess process;
    /** Has no lock that a killed node could keep. */
    private final BlockingQueue<Write> queue = new LinkedTransferQueue<>();

    private final Set<Write> tombstones = new HashSet<>();
    private int pending;

    public TopicWriter(Cluster cluster, String name) {
        super(cluster);
        this.name = name;
        random = world.random(name);
        process = world.spawn(name, this::produce);
        world.addWriter(name, () -> pending == 0 || !process.isAlive());
    }

    /** Queues a record without blocking, so a probe may call it. */
    public void send(TopicHistory topic, int partition) {
        Write write = cluster.ledger.newWrite(name, topic, partition, random);
        if (!cluster.ledger.shared().contains(topic) && random.oneIn(5)) {
            tombstones.add(write);
        }
        pending++;
        queue.add(write);
    }

    /** Writes about two bursts per second until the run stops writing. */
    public TopicWriter keepWriting(List<TopicHistory> topics) {
        process.start("bursts", () -> {
            while (world.isWriting()) {
                TopicHistory topic = random.pick(topics);
                int partition = random.below(topic.partitions);
                for (long left = random.between(1, 12); left > 0; left--) {
                    send(topic, partition);
                }
                Thread.sleep(random.between(1, 1_000));
            }
        });
        return this;
    }

    /** Returns whether a record was sent without its value, which never happens in shared topics. */
    boolean isTombstone(Write write) {
        return tombstones.contains(write);
    }

    private void produce() throws InterruptedException {
        var producer = cluster.kafkaProducer(
                "compression.type=" + random.pick(List.of("none", "gzip", "lz4", "snappy", "zstd")),
                "batch.size=" + random.pick(List.of(512, 16_384)),
                "linger.ms=1",
                "request.timeout.ms=5000");
        while (true) {
            Write write = queue.take();
            var record = new ProducerRecord<>(
                    write.topic.name, write.partition, write.key, isTombstone(write) ? null : write.value);
            if (isTombstone(write)) {
                record.headers().add(Write.TOMBSTONE, write.value.getBytes(UTF_8));
            } else if (random.oneIn(4)) {
                // An application that forwards records from a view also forwards their source headers.
                record.headers().add(random.pick(List.of("trace", "braid.topic", "braid.offset")), "0".getBytes(UTF_8));
            }
            var unused = producer.send(record, (stored, failure) -> {
                pending--;
                if (failure == null) {
                    cluster.ledger.onStored(write, stored.offset());
                } else {
                    world.log(write + " failed: " + failure);
                }
            });
        }
    }

    public void flush() throws Exception {
        world.await("the acknowledgments of " + name, () -> pending == 0);
    }

    void kill() {
        process.kill();
    }
}
