package io.braid.simulation.archive;

import io.braid.client.producer.Producer;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.ledger.Write;

/** A topic with large batches that an operator deletes in part, so that objects span several blocks and need rewrites. */
final class TrimmedTopic extends Actor {
    final TopicHistory history;

    TrimmedTopic(Cluster cluster) {
        super(cluster);
        history = cluster.ledger.add("archive.trimmed", 3);
    }

    /** Creates the topic, and starts its producer. */
    void start() throws Exception {
        cluster.topics.create(history.name, history.partitions);
        world.spawnWriter("archive-producer", () -> {
            SeededRandom random = world.random(history.name);
            try (Producer<String, String> producer =
                    Cluster.braidProducer(cluster.bootstrap()).build()) {
                while (world.isWriting()) {
                    int partition = random.below(history.partitions);
                    for (long left = random.between(5, random.oneIn(8) ? 600 : 40); left > 0; left--) {
                        send(producer, cluster.ledger.newWrite("archive-producer", history, partition, random));
                    }
                    Thread.sleep(random.between(200, 2_000));
                }
            }
        });
    }

    private void send(Producer<String, String> producer, Write write) {
        producer.send(
                write.toBraid(),
                (stored, failure) -> cluster.ledger.onStored(write, failure == null ? stored.offset() : -1));
    }

    void trim(SeededRandom random) throws InterruptedException {
        int partition = random.below(history.partitions);
        long end = history.stored(partition).size();
        cluster.changes().deleteRecords(history, partition, random.between(end / 2, end));
    }
}
