package io.braid.cli.shards;

import io.braid.broker.operations.ReplicaStatuses;
import io.braid.broker.operator.ShardStatus;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.json.Fields;
import java.util.Comparator;
import java.util.Optional;

/** The logs of one shard, as their brokers have described them. Immutable. */
record ReplicaLogs(ShardImage shard, ReplicaStatuses statuses) {
    private static final Comparator<ShardStatus> BY_END =
            Comparator.comparingInt(ShardStatus::lastEpoch).thenComparingLong(ShardStatus::nextLsn);

    /** Returns the running broker with the newest log. Among equal logs, it prefers one without a problem. */
    Optional<Integer> newest() {
        return shard.replicas().stream()
                .filter(broker -> statuses.of(broker, shard).isPresent())
                .max(Comparator.comparing(
                        broker -> statuses.of(broker, shard).orElseThrow(),
                        BY_END.thenComparing(status -> status.problem().isEmpty())));
    }

    Fields line(int broker) {
        Optional<ShardStatus> status = statuses.of(broker, shard);
        Optional<ShardStatus> newest = newest().flatMap(best -> statuses.of(best, shard));
        String absent = statuses.hasResponded(broker) ? "the log is not open" : "the broker is not running";
        return Fields.of("shard", shard.id())
                .with("broker", broker)
                .with(
                        "role",
                        broker == shard.leader() ? "leader" : shard.isr().contains(broker) ? "in-sync" : "out-of-sync")
                .with("last-epoch", status.map(ShardStatus::lastEpoch))
                .with("end", status.map(ShardStatus::nextLsn))
                .with("bytes", status.map(ShardStatus::bytes))
                .with("newest", status.map(own -> BY_END.compare(own, newest.orElseThrow()) == 0))
                .with("problem", status.map(ShardStatus::problem).orElse(absent));
    }

    /** Describes a replica in a sentence. */
    String describe(int broker) {
        return "broker " + broker
                + statuses.of(broker, shard)
                        .map(log -> " ends at " + log.nextLsn() + " in epoch " + log.lastEpoch()
                                + (log.problem().isEmpty() ? "" : " (" + log.problem() + ")"))
                        .orElse(" is unavailable");
    }
}
