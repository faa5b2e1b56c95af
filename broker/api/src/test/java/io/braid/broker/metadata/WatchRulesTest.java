package io.braid.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.admin.Fixture;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.watch.MetadataWatchResponse.Rule;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WatchRulesTest {
    private static final int PARTITIONS = 60;
    private ClusterImage image;
    private PoolImage pool;

    @BeforeEach
    void create() {
        Fixture fixture = new Fixture();
        fixture.create("t", PARTITIONS / 2);
        image = fixture.image();
        pool = image.pool(topic().placements().last().poolId()).orElseThrow();
        Placements grown = topic().placements().and(new Placement(PARTITIONS / 2, pool.id(), 0, 1, 2));
        apply(new MetadataRecord.PartitionsAdded(topic().id(), PARTITIONS, grown));
    }

    @Test
    void rulesLocateEveryPartitionAfterRandomMoves() {
        Random random = new Random(1);
        for (int moves = 1; moves <= 200; moves++) {
            relocate(begun(random.nextInt(PARTITIONS), random.nextInt(pool.shardCount()))
                    .switched(0, 0));
            List<Rule> rules = WatchRules.of(image, topic());
            assertThat(rules).hasSizeLessThanOrEqualTo(2 + 2 * moves);
            TreeMap<Integer, Placement> ranges = new TreeMap<>();
            rules.forEach(
                    r -> ranges.put(r.from(), new Placement(r.from(), r.pool(), r.first(), r.stride(), r.modulus())));
            assertThat(rules).extracting(Rule::from).containsExactlyElementsOf(ranges.keySet());
            for (int p = 0; p < PARTITIONS; p++) {
                assertThat(ranges.floorEntry(p).getValue().shardOf(p)).isEqualTo(topic().shardOf(p));
            }
        }
    }

    @Test
    void onlyTheSwitchWakesWatches() {
        Relocation begun = begun(PARTITIONS / 2, 1);
        assertThat(relocate(begun).topics()).isEmpty();
        assertThat(relocate(begun.switched(0, 0)).topics()).containsExactly("t");
        assertThat(relocate(begun.switched(0, 0).without(begun.home())).topics())
                .isEmpty();
    }

    private TopicImage topic() {
        return image.topic("t").orElseThrow();
    }

    private Relocation begun(int partition, int shardIndex) {
        return topic().relocation(partition)
                .movingTo(ShardImage.id(pool.id(), shardIndex), false)
                .begun(topic().relocations().nextStoredAs(), 0);
    }

    private WatchHistory.Difference relocate(Relocation next) {
        return apply(new MetadataRecord.RelocationsChanged(
                topic().id(), List.of(next), topic().relocations().nextStoredAs() + 1));
    }

    private WatchHistory.Difference apply(MetadataRecord record) {
        ClusterImage before = image;
        image = image.apply(image.version() + 1, List.of(record));
        return WatchHistory.between(before, image);
    }
}
