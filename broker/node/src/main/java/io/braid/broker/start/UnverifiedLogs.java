package io.braid.broker.start;

import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.placement.ShardImage;
import io.braid.log.LogDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the logs that may have lost records while their broker was stopped, and that have no other replica to compare with.
 *
 * <p>An old copy of a cleanly closed directory looks intact, so the metadata stores the last broker epoch that the directories
 * have saved. The registration cannot serve that purpose, because a start can fail before it saves its epoch. Stateless; blocks.
 */
public final class UnverifiedLogs {
    private static final Logger LOG = LoggerFactory.getLogger(UnverifiedLogs.class);

    private UnverifiedLogs() {}

    /**
     * Throws if a directory is an old copy, and no other replica is known to have its newer records. Must precede the first image,
     * because the broker would reuse their offsets.
     */
    public static void requireCurrent(RestartEvidence evidence, ClusterImage image, int brokerId) throws IOException {
        boolean holdsLastCopies = image.shards().stream()
                .anyMatch(shard -> shard.replicas().equals(List.of(brokerId))
                        || (shard.isr().isEmpty() && shard.lastKnownLeader() == brokerId));
        for (int i = 0; holdsLastCopies && i < evidence.directories().size(); i++) {
            LogDirectory directory = evidence.directories().get(i);
            long epoch = evidence.metas().get(i).brokerEpoch();
            String saved = image.config(ConfigResourceType.DIRECTORY_EPOCHS, Integer.toString(brokerId))
                    .getOrDefault(directory.directoryId().toString(), "-1");
            if (epoch >= 0 && epoch < Long.parseLong(saved)) {
                throw new IOException(
                        directory.path() + " is older than this broker's previous start, and no other replica"
                                + " may have the newer records; put the current disk back, or accept their loss by deleting "
                                + directory.path().resolve("meta.properties"));
            }
        }
    }

    /** Logs and returns the shards. Call before the directories save the new broker epoch. */
    public static List<Integer> report(RestartEvidence evidence, ClusterImage image, int brokerId) throws IOException {
        List<Integer> all = new ArrayList<>();
        for (int i = 0; i < evidence.directories().size(); i++) {
            LogDirectory directory = evidence.directories().get(i);
            if (evidence.metas().get(i).brokerEpoch() < 0
                    || !directory.witness().isUnverified()) {
                continue;
            }
            // The directory may be older than the first append to a shard, so a shard without files is no exception.
            Set<Integer> elsewhere = new HashSet<>();
            for (LogDirectory other : evidence.directories()) {
                if (!other.equals(directory)) {
                    elsewhere.addAll(other.shardsOnDisk());
                }
            }
            List<Integer> shards = new ArrayList<>();
            for (ShardImage shard : image.shards()) {
                if (shard.replicas().equals(List.of(brokerId)) && !elsewhere.contains(shard.id())) {
                    shards.add(shard.id());
                }
            }
            if (!shards.isEmpty()) {
                LOG.warn(
                        "event=sole_replica_unverified directory={} shards=\"{}\" reason=\"the directory has neither a clean shutdown nor a witness, so these shards may lack acknowledged records\"",
                        directory.path(),
                        shards);
            }
            all.addAll(shards);
        }
        return all.stream().distinct().toList();
    }

    /** Returns the command that records the epoch that all directories have saved. */
    public static Command onSaved(RestartEvidence evidence, int brokerId) {
        List<ConfigChange.Operation> epochs = new ArrayList<>();
        for (int i = 0; i < evidence.directories().size(); i++) {
            epochs.add(ConfigChange.Operation.set(
                    evidence.directories().get(i).directoryId().toString(),
                    Long.toString(evidence.metas().get(i).brokerEpoch())));
        }
        return new Command.AlterConfigs(
                List.of(new ConfigChange(
                        ConfigResourceType.DIRECTORY_EPOCHS, Integer.toString(brokerId), true, epochs)),
                false);
    }
}
