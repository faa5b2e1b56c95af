package io.braid.broker.shard.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.move.MoveWork;
import io.braid.broker.shard.ManualShard;
import io.braid.broker.shard.WithoutMoves;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.log.config.Durability;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletedTopicSweepTest {
    private static final int TOPICS = DeletedTopicSweep.TOPICS_PER_SLICE + 100;

    @Test
    void laterSliceWaitsAndKeepsTopicsThatOnlyTheNewestImageHas(@TempDir Path dir) throws Exception {
        ClusterImage election =
                imageOf(1, IntStream.range(2, TOPICS - 1).filter(i -> i != DeletedTopicSweep.TOPICS_PER_SLICE + 1));
        ClusterImage newest = election.apply(2, List.of(created(TOPICS)));
        try (ManualShard shard = new ManualShard(dir, 1, new WithoutMoves(newest, new MoveWork(), null))) {
            shard.assign(ManualShard.assignment(1, 0, 1));
            var unused = shard.append(IntStream.rangeClosed(1, TOPICS)
                    .mapToObj(DeletedTopicSweepTest::batch)
                    .toArray(PartitionAppend[]::new));
            shard.reopen();
            shard.assign(ManualShard.assignment(1, 1, 1));

            shard.host.sweep().start(election);
            shard.settle();
            assertThat(withoutData(shard)).containsExactly(1);

            shard.advance(DeletedTopicSweep.PAUSE_MS);
            shard.settle();
            assertThat(withoutData(shard)).containsExactly(1, DeletedTopicSweep.TOPICS_PER_SLICE + 1, TOPICS - 1);
        }
    }

    @Test
    void deletionThatMeetsAFullDiskIsRetriedInTheSameEpoch(@TempDir Path dir) throws Exception {
        try (ManualShard shard =
                new ManualShard(dir, 1, new WithoutMoves(imageOf(1, IntStream.of(2)), new MoveWork(), null))) {
            shard.assign(ManualShard.assignment(1, 0, 1));
            var unused = shard.append(batch(1), batch(2));
            shard.reopen();
            shard.diskFull = true;
            shard.assign(ManualShard.assignment(1, 0, 1));

            shard.host.onTopicsDeleted(Set.of(new Uuid(1, 1)), shard.nowMs);
            awaitRetry(shard);
            assertThat(withoutData(shard)).doesNotContain(1, 2);

            shard.diskFull = false;
            awaitRetry(shard);
            assertThat(withoutData(shard)).contains(1).doesNotContain(2);
        }
    }

    private static void awaitRetry(ManualShard shard) {
        shard.advance(DeletedTopicSweep.PAUSE_MS);
        shard.advance(DeletedTopicSweep.RETRY_MS);
        shard.settle();
    }

    private static List<Integer> withoutData(ManualShard shard) throws IOException {
        List<Integer> missing = new ArrayList<>();
        try (TableReader table = shard.log().tableSnapshot().reader()) {
            for (int i = 1; i <= TOPICS; i++) {
                if (table.find(1, i, 0) == null) {
                    missing.add(i);
                }
            }
        }
        return missing;
    }

    private static PartitionAppend batch(int topic) {
        return new PartitionAppend(
                new Uuid(1, topic),
                0,
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]))
                        .buffer(),
                Durability.replicated(1),
                -1);
    }

    private static ClusterImage imageOf(long version, IntStream topics) {
        return ClusterImage.EMPTY.apply(
                version, topics.mapToObj(DeletedTopicSweepTest::created).toList());
    }

    private static MetadataRecord created(int topic) {
        return new MetadataRecord.TopicCreated(new TopicImage(
                new Uuid(1, topic), "t" + topic, 1, false, Placements.of(new Placement(0, 0, 0, 1, 1)), Configs.EMPTY));
    }
}
