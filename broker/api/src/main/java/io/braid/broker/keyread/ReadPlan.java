package io.braid.broker.keyread;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocations;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyReadException;
import io.braid.protocol.keys.ReadKeysRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;

/**
 * The partitions and shards that a read by key needs, according to one image. Immutable.
 *
 * @param partitions the partitions to read, or empty if the topic is so wide that the indexes must name them first
 * @param shards the shards to read on all brokers
 * @param shardLeaders the leader of each of the shards
 * @param layout a digest that is equal on two brokers only if their plans are
 */
record ReadPlan(
        TopicImage topic,
        KeyPlacement placement,
        List<Integer> partitions,
        List<Integer> shards,
        List<Integer> shardLeaders,
        long layout) {
    /** A snapshot of this many partitions is cheaper than a second visit to the shards. */
    private static final int NARROW_PARTITIONS = Cursor.NARROW_PARTITIONS;

    private static final List<Integer> NUMBERS =
            IntStream.range(0, NARROW_PARTITIONS).boxed().toList();

    boolean isWide() {
        return partitions.isEmpty();
    }

    List<Integer> leaders() {
        List<Integer> leaders = new ArrayList<>(3);
        for (Integer leader : shardLeaders) {
            if (!leaders.contains(leader)) {
                leaders.add(leader);
            }
        }
        return leaders;
    }

    /** Returns the only partition in which a request looks for a key, or -1 if there are several. */
    static int onlyPartition(KeyPlacement placement, ReadKeysRequest request, byte[] key) {
        if (request.partition() != KeyQuery.ALL_PARTITIONS) {
            return request.partition();
        }
        return placement.isHomeComplete() && (request.header().isEmpty() || placement.partitionCount() == 1)
                ? placement.home(key)
                : -1;
    }

    /** Creates plans. Thread-safe. */
    static final class Planner {
        private record Moves(Relocations relocations, long digest) {}

        /** Saves a pass over the moved partitions of the wide topic that was read last. */
        private volatile Moves lastMoves = new Moves(Relocations.NONE, 0);

        /** @throws KeyReadException if a shard has no leader, or a restore is still filling it */
        ReadPlan plan(ClusterImage image, TopicImage topic, ReadKeysRequest request) {
            KeyPlacement placement = topic.keyPlacement();
            List<Integer> partitions = partitions(placement, request);
            long layout = mix(mix(mix(topic.idMsb(), topic.idLsb()), placement.fingerprint()), topic.partitionCount());
            List<Integer> shards = partitions.isEmpty() ? topic.shardIds() : new ArrayList<>(partitions.size());
            layout = partitions.isEmpty() ? mix(layout, digest(topic.relocations())) : layout;
            for (int partition : partitions) {
                layout = mix(layout, topic.storedAs(partition));
                Integer shard = topic.shardOf(partition);
                if (!shards.contains(shard)) {
                    shards.add(shard);
                }
            }
            List<Integer> leaders = new ArrayList<>(shards.size());
            for (int shard : shards) {
                int leader = image.shard(shard).map(ShardImage::leader).orElse(-1);
                if (leader < 0) {
                    throw new KeyReadException(
                            Errors.LEADER_NOT_AVAILABLE,
                            "shard " + shard + ", which has a part of topic " + topic.name() + ", has no leader");
                }
                if (!request.isProbe() && image.erasures().unwritable().contains(topic.id())) {
                    throw new KeyReadException(
                            KeyReadException.NOT_READY,
                            "the restored cluster has not hidden the erased keys of " + topic.name()
                                    + " yet; see braid erasures");
                }
                if (!request.isProbe() && image.restores().blocksShard(topic, shard)) {
                    throw new KeyReadException(
                            KeyReadException.NOT_READY,
                            "topic " + topic.name() + " is being restored; see braid topics restores");
                }
                leaders.add(leader);
                layout = mix(mix(layout, shard), leader);
            }
            return new ReadPlan(topic, placement, partitions, shards, leaders, layout);
        }

        private static List<Integer> partitions(KeyPlacement placement, ReadKeysRequest request) {
            if (request.isProbe()) {
                return List.of();
            }
            int first = request.keys().isEmpty()
                    ? -1
                    : onlyPartition(placement, request, request.keys().get(0));
            if (first >= 0) {
                return request.keys().size() == 1 || placement.partitionCount() == 1
                        ? List.of(first)
                        : request.keys().stream()
                                .map(key -> onlyPartition(placement, request, key))
                                .distinct()
                                .toList();
            }
            return placement.partitionCount() > NARROW_PARTITIONS
                    ? List.of()
                    : NUMBERS.subList(0, placement.partitionCount());
        }

        @SuppressWarnings("ReferenceEquality") // a comparison of the contents costs as much as the digest
        private long digest(Relocations relocations) {
            Moves known = lastMoves;
            if (relocations.isEmpty()) {
                return 0;
            }
            if (known.relocations() != relocations) {
                long[] sum = new long[1];
                relocations.forEach(each -> sum[0] += mix(
                        mix(mix(1, each.partition()), each.home().shardId()),
                        each.home().storedAs()));
                known = new Moves(relocations, sum[0]);
                lastMoves = known;
            }
            return known.digest();
        }

        private static long mix(long digest, long value) {
            long mixed = (digest * 0x9E3779B97F4A7C15L + value) * 0xBF58476D1CE4E5B9L;
            return mixed ^ (mixed >>> 31);
        }
    }
}
