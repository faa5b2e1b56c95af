package io.braid.controller;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.List;

/**
 * Moves leadership away from a broker with a slow disk. The new leaders then shrink the ISRs. Pure.
 *
 * <p>A demoted broker keeps replicating, but leaves the ISRs of shards with {@code acks=all} writes. It stays, or
 * rejoins, where a write since the shard's last election has required it for {@code min.insync.replicas}; the first
 * write of a stricter topic gets NOT_ENOUGH_REPLICAS until then. A demotion never leaves a shard with only one in-sync
 * replica. Meanwhile the balancer makes only urgent moves, and a shard move to the broker waits. A restart ends the
 * demotion.
 */
public final class Demotion {
    private Demotion() {}

    /** Returns whether the broker leads a shard that a healthy replica could lead. */
    public static boolean movesLeaders(ClusterImage image, int brokerId) {
        return !elections(image, brokerId).isEmpty();
    }

    static Decision decide(Command.DemoteBroker command, ClusterImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        if (image.broker(command.brokerId()).orElseThrow().demoted() != command.demoted()) {
            records.add(new MetadataRecord.BrokerDemoted(command.brokerId(), command.demoted()));
        }
        if (command.demoted()) {
            records.addAll(elections(image, command.brokerId()));
        }
        return Decision.done(records);
    }

    private static List<MetadataRecord> elections(ClusterImage image, int brokerId) {
        Elections healthy = Elections.of(image).without(brokerId);
        image.brokers().stream().filter(BrokerImage::demoted).forEach(broker -> healthy.without(broker.id()));
        List<MetadataRecord> records = new ArrayList<>();
        for (ShardImage shard : image.shards()) {
            if (shard.leader() == brokerId) {
                Elections.Elected next = healthy.electCleanly(shard, shard.isr());
                if (next.found()) {
                    records.add(new MetadataRecord.ShardChanged(shard.with(shard.isr(), next.leader())));
                }
            }
        }
        return records;
    }
}
