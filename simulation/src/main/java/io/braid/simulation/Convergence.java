package io.braid.simulation;

import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import java.util.ArrayList;
import java.util.List;

/** The conditions that must eventually hold after all faults are healed. {@link #missing} lists the unmet ones. */
final class Convergence {
    private final SimCluster cluster;

    Convergence(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Whether the ISR is empty, so that only a log comparison or an unclean election can restore the shard. */
    static boolean offline(ShardImage shard) {
        return shard.isr().isEmpty();
    }

    /**
     * Returns the unmet conditions; empty once the cluster is healthy and all writes are acknowledged, replicated and
     * consumed.
     */
    List<String> missing() {
        List<String> missing = new ArrayList<>();
        if (!cluster.ready()) {
            missing.add("an active controller with every broker registered and unfenced");
            return missing;
        }
        ClusterImage image = cluster.quorum.leader().image();
        for (int id : cluster.brokerIds()) {
            SimBroker broker = cluster.broker(id);
            if (broker == null || broker.session().image().version() != image.version()) {
                missing.add("broker " + id + " with the latest metadata image");
            }
        }
        if (missing.isEmpty()) {
            image.shards().forEach(shard -> missing(shard, missing));
        }
        if (missing.isEmpty()) {
            clients(missing);
        }
        return missing;
    }

    private void missing(ShardImage shard, List<String> missing) {
        if (shard.leader() == ShardImage.NO_LEADER) {
            missing.add("a leader of " + shard);
            return;
        }
        if (shard.moving()) {
            missing.add("completion of the move of " + shard);
        }
        if (shard.isr().size() < shard.replicas().size()) {
            missing.add("every replica in sync in " + shard);
        }
        List<LogEntry> committed = cluster.oracle.shard(shard.id()).lost()
                ? cluster.machine(shard.leader()).disk(shard.id()).live()
                : cluster.oracle.shard(shard.id()).committed();
        for (int replica : shard.replicas()) {
            SimShard holder = cluster.broker(replica).shard(shard.id());
            List<LogEntry> log = cluster.machine(replica).disk(shard.id()).live();
            boolean same = log.size() == committed.size()
                    && (log.isEmpty() || log.get(log.size() - 1).sameAs(committed.get(committed.size() - 1)));
            if (!same || holder == null || holder.replica().commitLsn() != Lsns.end(committed)) {
                missing.add("broker " + replica + " to have all " + committed.size() + " committed entries of shard "
                        + shard.id() + "; it has " + log.size() + " and commit LSN "
                        + (holder == null ? "none" : holder.replica().commitLsn()));
            }
        }
    }

    private void clients(List<String> missing) {
        cluster.workloads().forEach(workload -> missing.addAll(workload.missing()));
        for (SimClient client : cluster.clients()) {
            for (ModelProducer producer : client.producers()) {
                if (producer.waits()) {
                    missing.add(producer.toString());
                }
            }

            client.consumers().forEach(consumer -> consumer.missing().ifPresent(missing::add));
        }
    }
}
