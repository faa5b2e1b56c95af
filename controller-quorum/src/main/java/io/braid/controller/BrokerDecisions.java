package io.braid.controller;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterDisks;
import io.braid.image.ClusterImage;
import io.braid.image.DiskId;
import io.braid.image.FeatureRange;
import io.braid.image.MetadataRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** Decides broker lifecycle commands: registration, fencing and producer id allocation. */
public final class BrokerDecisions {
    /** The boot id of a broker that has not started since the restore. */
    public static final String NEVER_STARTED = "restored";

    private BrokerDecisions() {}

    /**
     * Registers a broker, with the Raft index as its broker epoch. The broker loses leadership of its shards, which get
     * a new leader epoch, because a leader epoch belongs to one incarnation and the new incarnation starts fenced.
     */
    static Decision register(Command.RegisterBroker command, ClusterImage image, long index) {
        Optional<BrokerImage> before = image.broker(command.brokerId());
        if (before.isPresent() && before.get().incarnation().equals(command.incarnation())) {
            return Decision.done(List.of(), before.get().epoch());
        }
        String problem = unsupported(command.features(), image.metadataVersion());
        if (!problem.isEmpty()) {
            return Decision.rejected(Errors.UNSUPPORTED_VERSION, "broker " + command.brokerId() + " " + problem);
        }
        if (command.brokerId() < 0 || (before.isEmpty() && image.brokers().size() >= Limits.MAX_BROKERS)) {
            return Decision.rejected(
                    Errors.INVALID_REGISTRATION, "broker id " + command.brokerId() + " cannot be registered");
        }
        BrokerImage now = new BrokerImage(
                command.brokerId(),
                index,
                command.incarnation(),
                command.bootId(),
                command.directoryIds(),
                command.endpoints(),
                command.rack(),
                command.features(),
                true);
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.BrokerRegistered(now));
        before.ifPresent(old -> records.addAll(ShardDecisions.onNewIncarnation(
                image, old.id(), keptItsLog(command, old), hasSameDisks(command, old))));
        return Decision.done(records, index);
    }

    /**
     * Returns whether the broker may stay in its ISRs: it shut down cleanly, it was just restored, or it verifies each
     * log against the end that its previous process recorded, and withdraws a replica that has lost entries.
     */
    private static boolean keptItsLog(Command.RegisterBroker now, BrokerImage old) {

        boolean clean = now.cleanShutdownEpoch() == old.epoch();
        boolean verifiesLogs = !now.bootId().isEmpty() && now.bootId().equals(old.bootId());
        return hasSameDisks(now, old) && (clean || verifiesLogs || awaitsFirstStart(old));
    }

    private static boolean hasSameDisks(Command.RegisterBroker now, BrokerImage old) {
        return now.directoryIds().containsAll(old.directoryIds());
    }

    static Decision unfence(Command.UnfenceBroker command, ClusterImage image) {
        if (!broker(image, command.brokerId()).fenced()) {
            return Decision.UNCHANGED;
        }
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.BrokerUnfenced(command.brokerId()));
        records.addAll(ShardDecisions.onUnfenced(image, command.brokerId()));
        return Decision.done(records);
    }

    static Decision fence(Command.FenceBroker command, ClusterImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        if (!broker(image, command.brokerId()).fenced()) {
            records.add(new MetadataRecord.BrokerFenced(command.brokerId()));
        }
        records.addAll(ShardDecisions.onFenced(image, command.brokerId()));
        return Decision.done(records);
    }

    static Decision unregister(Command.UnregisterBroker command, ClusterImage image) {
        int id = command.brokerId();
        Optional<BrokerImage> broker = image.broker(id);
        if (broker.isEmpty()) {
            return Decision.rejected(Errors.BROKER_ID_NOT_REGISTERED, "broker " + id + " is not registered");
        }
        List<MetadataRecord> records = new ArrayList<>(
                UnusedShards.removals(image, shard -> shard.replicas().contains(id)));
        records.addAll(UnusedShards.evacuations(image, id));
        long replicas =
                image.shards().stream().filter(s -> s.replicas().contains(id)).count() - records.size();
        if (!broker.get().fenced() || replicas > 0) {
            return Decision.rejected(
                    Errors.INVALID_REQUEST,
                    "broker " + id + (replicas > 0 ? " holds replicas of " + replicas + " shards" : " is running"));
        }
        records.add(new MetadataRecord.BrokerUnregistered(id));
        return Decision.done(records);
    }

    static Decision cordon(Command.CordonBroker command, ClusterImage image) {
        Optional<BrokerImage> broker = image.broker(command.brokerId());
        if (broker.isEmpty()) {
            return Decision.rejected(
                    Errors.BROKER_ID_NOT_REGISTERED, "broker " + command.brokerId() + " is not registered");
        }
        return broker.get().cordoned() == command.cordoned()
                ? Decision.UNCHANGED
                : Decision.done(List.of(new MetadataRecord.BrokerCordoned(command.brokerId(), command.cordoned())));
    }

    static Decision allocateProducerIds(Command.AllocateProducerIds command, ClusterImage image) {
        long first = image.nextProducerId();
        if (first > Long.MAX_VALUE - Limits.PRODUCER_ID_BLOCK) {
            return Decision.rejected(Errors.UNKNOWN_SERVER_ERROR, "producer ids are exhausted");
        }
        return Decision.done(List.of(new MetadataRecord.ProducerIdsAllocated(first + Limits.PRODUCER_ID_BLOCK)), first);
    }

    /** Returns a rejection unless the epoch matches the broker's registration. */
    static Optional<Decision> checkEpoch(ClusterImage image, int brokerId, long epoch) {
        Optional<BrokerImage> broker = image.broker(brokerId);
        if (broker.isEmpty()) {
            return Optional.of(
                    Decision.rejected(Errors.BROKER_ID_NOT_REGISTERED, "broker " + brokerId + " is not registered"));
        }
        return broker.get().epoch() == epoch
                ? Optional.empty()
                : Optional.of(Decision.rejected(
                        Errors.STALE_BROKER_EPOCH,
                        "broker epoch " + epoch + " is stale: the epoch of broker " + brokerId + " is "
                                + broker.get().epoch()));
    }

    /** Returns a message that names a registered broker that does not support the level, or "" if all support it. */
    static String unsupportedBy(short level, ClusterImage image) {
        for (BrokerImage broker : image.brokers()) {
            String problem = unsupported(broker.features(), level);
            if (!problem.isEmpty()) {
                return "broker " + broker.id() + " " + problem;
            }
        }
        return "";
    }

    public static boolean supports(BrokerImage broker, short level) {
        return unsupported(broker.features(), level).isEmpty();
    }

    /** Returns why a broker does not support the level, or "". A broker that reports no range supports only level 1. */
    private static String unsupported(List<FeatureRange> features, short level) {
        FeatureRange range = features.stream()
                .filter(f -> f.name().equals(MetadataVersion.FEATURE))
                .findFirst()
                .orElse(new FeatureRange(MetadataVersion.FEATURE, (short) 1, (short) 1));
        return level >= range.min() && level <= range.max()
                ? ""
                : "supports " + range.name() + " " + range.min() + " to " + range.max() + ", not " + level;
    }

    private static BrokerImage broker(ClusterImage image, int id) {
        return image.broker(id).orElseThrow();
    }

    static Decision reportDisks(Command.ReportDisks report, ClusterImage image) {
        Map<Integer, List<DiskId>> recorded = new HashMap<>(image.disks().recorded());
        Map<Integer, List<DiskId>> announced = new HashMap<>(image.disks().announced());
        announced.put(report.brokerId(), report.disks());
        if (report.trusted()) {
            recorded.putAll(announced);
            announced.clear();
        }
        ClusterDisks disks = new ClusterDisks(recorded, announced);
        return Decision.done(disks.equals(image.disks()) ? List.of() : List.of(new MetadataRecord.DisksChanged(disks)));
    }

    /** Returns whether a restore has assigned replicas to the broker, and the broker has not registered since. */
    public static boolean awaitsFirstStart(BrokerImage broker) {
        return broker.bootId().equals(NEVER_STARTED);
    }
}
