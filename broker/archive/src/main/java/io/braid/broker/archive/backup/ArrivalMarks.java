package io.braid.broker.archive.backup;

import io.braid.broker.shard.LogHistory;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;

/**
 * The positions in the shards' logs below which moved partitions have arrived. They are in the metadata, so they reveal an
 * outdated disk even if the shard has uploaded nothing since the move. The resource names contain the cluster id, so a
 * restored cluster starts without marks. Pure.
 */
public record ArrivalMarks(ClusterImage image) {
    /** A move after a loss must not remove the mark that reveals the loss. */
    private static final int MAX_EPOCHS = 8;

    private record Mark(int epoch, long lsn) {
        static Mark parse(String key) {
            int dash = key.indexOf('-');
            return new Mark(Integer.parseInt(key.substring(0, dash)), Long.parseLong(key.substring(dash + 1)));
        }

        String key() {
            return epoch + "-" + lsn;
        }
    }

    /** Returns the command that records a committed and fsynced LSN. It does no harm if it is applied late. */
    public Command add(int shardId, int leaderEpoch, long lsn) {
        List<ConfigChange.Operation> operations =
                new ArrayList<>(List.of(ConfigChange.Operation.set(new Mark(leaderEpoch, lsn).key(), "true")));
        int epochs = 1;
        Mark newer = new Mark(leaderEpoch, lsn);
        for (Mark old : marks(shardId)) {
            if (old.epoch() < newer.epoch() && ++epochs <= MAX_EPOCHS) {
                newer = old;
            } else if (old.epoch() < newer.epoch() || (old.epoch() == newer.epoch() && old.lsn() < newer.lsn())) {
                operations.add(ConfigChange.Operation.delete(old.key()));
            }
        }
        return change(shardId, false, operations);
    }

    /** Returns the commands that delete the marks of removed shards. */
    List<Command> removals() {
        List<Command> commands = new ArrayList<>();
        for (int pool = 0; pool < image.nextPoolId(); pool++) {
            int shardId = ShardImage.id(pool, 0);
            if (image.wasRemoved(shardId) && !marks(shardId).isEmpty()) {
                commands.add(change(shardId, true, List.of()));
            }
        }
        return commands;
    }

    /** Returns the latest epoch whose mark a log lacks. The history must be more recent than the image. */
    OptionalInt lastLostEpoch(LogHistory log) {
        return marks(log.shardId()).stream()
                .filter(mark -> !log.hasCommitted(mark.epoch(), mark.lsn()))
                .mapToInt(Mark::epoch)
                .max();
    }

    boolean hasMarks(int shardId) {
        return !marks(shardId).isEmpty();
    }

    /** Returns a shard's marks, newest first. */
    private List<Mark> marks(int shardId) {
        return image.config(ConfigResourceType.STORE_CLAIMS, resource(shardId)).keySet().stream()
                .map(Mark::parse)
                .sorted(Comparator.comparingInt(Mark::epoch)
                        .thenComparingLong(Mark::lsn)
                        .reversed())
                .toList();
    }

    private Command change(int shardId, boolean replaceAll, List<ConfigChange.Operation> operations) {
        return new Command.AlterConfigs(
                List.of(new ConfigChange(ConfigResourceType.STORE_CLAIMS, resource(shardId), replaceAll, operations)),
                false);
    }

    private String resource(int shardId) {
        return image.clusterId() + "/arrivals/" + shardId;
    }
}
