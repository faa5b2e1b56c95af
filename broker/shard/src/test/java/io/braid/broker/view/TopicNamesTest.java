package io.braid.broker.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.log.read.ExpectedBatches;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the cached names match the metadata image. All topics are in shard 0. */
class TopicNamesTest {
    private static final Placements PLACEMENT = Placements.of(new Placement(0, 0, 0, 1, 1));

    private ClusterImage image = ClusterImage.EMPTY;

    private void apply(MetadataRecord record) {
        image = image.apply(image.version() + 1, List.of(record));
    }

    private void create(Uuid id, String name) {
        apply(new MetadataRecord.TopicCreated(new TopicImage(id, name, 1, false, PLACEMENT, Configs.EMPTY)));
    }

    /** Returns the names as they appear in record headers, or an empty string for a missing topic. */
    private static List<String> find(TopicNames.OfShard names, List<Uuid> ids) {
        ExpectedBatches batches = new ExpectedBatches();
        ids.forEach(id -> batches.add(id.getMostSignificantBits(), id.getLeastSignificantBits(), 0));
        FoundNames found = new FoundNames();
        names.find(batches, found);
        List<String> all = new ArrayList<>();
        for (int i = 0; i < ids.size(); i++) {
            SourceHeaders headers = new SourceHeaders();
            found.setSource(i, headers, 0);
            VarintReader header = new VarintReader(headers.bytes(), 0);
            header.skipBytes();
            int length = header.readInt();
            all.add(new String(headers.bytes(), header.position(), length, StandardCharsets.US_ASCII));
            assertThat(found.startsWith(i, new byte[0])).isEqualTo(length > 0);
        }
        return all;
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 20_000, Long.MAX_VALUE})
    void namesMatchTheImageWhileTopicsAreCreatedAndDeleted(long maxBytes) {
        TopicNames names = new TopicNames(maxBytes);
        Random random = new Random(maxBytes);
        List<Uuid> ids = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            ids.add(new Uuid(random.nextInt(3), i + 2));
        }
        for (int i = 0; i < ids.size(); i++) {
            create(ids.get(i), i + "." + "x".repeat(random.nextInt(245)));
            Uuid victim = ids.get(random.nextInt(i + 1));
            if (random.nextInt(1_000) < i % 1_000 && image.topic(victim).isPresent()) {
                apply(new MetadataRecord.TopicDeleted(victim));
            }
            List<Uuid> requested = random.ints(ExpectedBatches.CAPACITY, 0, Math.min(ids.size(), i + 10))
                    .mapToObj(ids::get)
                    .toList();

            assertThat(find(names.of(0, image), requested))
                    .isEqualTo(requested.stream()
                            .map(id -> image.topic(id).map(TopicImage::name).orElse(""))
                            .toList());
            assertThat(names.of(0, image).heapBytes() / 3).isLessThan(Math.max(1_000, maxBytes));
        }
    }

    @Test
    void readerWithAnOlderImageDoesNotRestoreADeletedTopic() {
        TopicNames names = new TopicNames();
        Uuid id = new Uuid(1, 2);
        create(id, "orders.1");
        ClusterImage older = image;
        TopicNames.OfShard slow = names.of(0, older);
        apply(new MetadataRecord.TopicDeleted(id));
        names.of(0, image);

        find(slow, List.of(id));
        find(names.of(0, older), List.of(id));

        assertThat(find(names.of(0, image), List.of(id))).containsExactly("");
    }

    @Test
    void memoryOfDeletedTopicsIsReclaimed() {
        TopicNames names = new TopicNames();
        long empty = names.of(0, image).heapBytes();
        for (int i = 0; i < 1_000; i++) {
            create(new Uuid(1, i), "orders." + i);
            find(names.of(0, image), List.of(new Uuid(1, i)));
        }
        assertThat(names.of(0, image).heapBytes()).isBetween(25_000L, 60_000L);

        for (int i = 0; i < 1_000; i++) {
            apply(new MetadataRecord.TopicDeleted(new Uuid(1, i)));
        }

        assertThat(names.of(0, image).heapBytes()).isEqualTo(empty);
    }

    @Test
    void shardsThatFillOneAfterAnotherShareTheLimit() {
        TopicNames names = new TopicNames(40_000);
        List<Uuid> ids = createMany();

        for (int shard = 0; shard < 32; shard++) {
            for (Uuid id : ids.subList(0, ids.size() / (shard + 1))) {
                find(names.of(shard, image), List.of(id));
            }
        }

        assertThat(IntStream.range(0, 32)
                        .mapToLong(shard -> names.of(shard, image).heapBytes())
                        .sum())
                .isLessThan(80_000);
    }

    @Test
    void fullTableIsReplacedByTheTopicsInUse() {
        TopicNames names = new TopicNames(20_000);
        List<Uuid> ids = createMany();
        ids.forEach(id -> find(names.of(0, image), List.of(id)));
        assertThat(names.of(0, image).heapBytes()).isGreaterThan(20_000);

        for (int i = 0; i < 5_000; i++) {
            assertThat(find(names.of(0, image), List.of(ids.get(1_999)))).containsExactly("orders.1999");
        }

        assertThat(names.of(0, image).heapBytes()).isLessThan(1_000);
    }

    private List<Uuid> createMany() {
        List<Uuid> ids = IntStream.range(0, 2_000).mapToObj(i -> new Uuid(1, i)).toList();
        ids.forEach(id -> create(id, "orders." + id.getLeastSignificantBits()));
        return ids;
    }
}
