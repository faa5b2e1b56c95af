package io.braid.simulation.records;

import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;

/** The load of every run: an idempotent producer, and consumers that must receive all records. */
public final class RecordWorkload extends Actor implements Workload {

    private SharedConsumer consumer;

    public RecordWorkload(Cluster cluster) {
        super(cluster);
    }

    @Override
    public void start() throws Exception {
        cluster.createSharedTopic("app.main", 6);
        new SharedProducer(cluster, "producer", cluster.bootstrap(), 200).start();
        consumer = new SharedConsumer(cluster, "consumer", cluster.bootstrap(), 100);
    }

    @Override
    public void verify() throws Exception {
        new SharedConsumer(cluster, "late-consumer", cluster.bootstrap(), 0).verify();
        consumer.verify();
    }
}
