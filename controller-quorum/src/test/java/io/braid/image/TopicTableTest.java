package io.braid.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.controller.state.SnapshotCodec;
import io.braid.image.MetadataRecord.ConfigsChanged;
import io.braid.image.MetadataRecord.PartitionsAdded;
import io.braid.image.MetadataRecord.TopicConfigsChanged;
import io.braid.image.MetadataRecord.TopicCreated;
import io.braid.image.MetadataRecord.TopicDeleted;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the topics of images with a sorted map. */
@Tag("integration")
class TopicTableTest {
    private final Random random = new Random(1);
    private final TreeMap<String, TopicImage> model = new TreeMap<>();

    @Test
    void agreesWithModelWhileGrowingAndShrinking() {
        ClusterImage image = ClusterImage.EMPTY.apply(
                1,
                List.of(new ConfigsChanged(
                        ConfigResourceType.PREFIX_QUOTAS.id(),
                        "t1",
                        Configs.of(Map.of(TopicLimits.TOPICS, "1000000")))));
        int[][] phases = {
            {3, 90}, {40, 90}, {3_000, 95}, {9_000, 90}, {1, 50}, {500, 50}, {7_000, 5}, {9_000, 0}, {700, 80}
        };
        for (int[] phase : phases) {
            ClusterImage before = image;
            TreeMap<String, TopicImage> modelBefore = new TreeMap<>(model);
            for (int half = 0; half < 2; half++) {
                image = image.apply(image.version() + 1, changes((phase[0] + 1) / 2, phase[1]));
            }
            assertHolds(image, model);
            assertHolds(before, modelBefore);
            assertChanges(image.changesSince(before), modelBefore);

            ClusterImage loaded = load(image, ClusterImage.EMPTY);
            ClusterImage rebuilt = load(image, before);
            for (ClusterImage copy : List.of(loaded, rebuilt)) {
                assertThat(copy).isEqualTo(image);
                assertThat(copy.topicLimits().of("t1"))
                        .isEqualTo(image.topicLimits().of("t1"));
                assertHolds(copy, model);
                assertChanges(copy.changesSince(before), modelBefore);
            }
            image = List.of(image, loaded, rebuilt).get(random.nextInt(3));
        }
    }

    @Test
    void agreesWithModelAcrossFlushesMergesAndReopening() throws IOException {
        TopicCache cache = new TopicCache(100_000);
        List<MetadataRecord> limit = List.of(new ConfigsChanged(
                ConfigResourceType.PREFIX_QUOTAS.id(), "t1", Configs.of(Map.of(TopicLimits.TOPICS, "1000000"))));
        ClusterImage start = Rewrites.NEW_CLUSTER.apply(1, limit);
        ClusterImage image = start;
        ClusterImage onHeap = start;
        int merges = 0;
        int[][] phases = {{1, 100}, {3, 70}, {40, 90}, {2_500, 100}, {300, 50}, {1_800, 0}, {50, 80}};
        for (int[] phase : phases) {
            ClusterImage before = image;
            TreeMap<String, TopicImage> modelBefore = new TreeMap<>(model);
            for (int step = 0; step < 14; step++) {
                Optional<TopicRewrite> merge = TopicRewrite.merge(image);
                List<MetadataRecord> records = changes(phase[0], phase[1]);
                onHeap = onHeap.apply(1, records);
                image = image.apply(1, records);
                image = random.nextInt(4) == 0 ? image : Rewrites.flush(image, cache);
                image = Rewrites.apply(merge, image, cache);
                merges += merge.isPresent() ? 1 : 0;
            }
            ImageBuilder builder = start.edit();
            image.heapTopics().forEach(topic -> builder.apply(List.of(new TopicCreated(topic))));
            image.storedTopics()
                    .forEach(part -> builder.addStored(StoredTopics.of(
                            part.file(), part.shapes(), part.counts(), part.removed(), part.nameBytes())));
            ClusterImage reopened = builder.build(1);

            for (ClusterImage copy : List.of(image, reopened)) {
                assertThat(copy).isEqualTo(onHeap);
                assertThat(copy.topics.shapes.storableBytes()).isEqualTo(onHeap.topics.shapes.storableBytes());
                assertThat(copy.topicLimits().of("t1"))
                        .isEqualTo(onHeap.topicLimits().of("t1"));
                assertHolds(copy, model);
                assertChanges(copy.changesSince(before), modelBefore);
            }
            assertHolds(before, modelBefore);
            image = random.nextBoolean() ? image : reopened;
        }
        assertThat(merges).isGreaterThan(10);
    }

    @Test
    void snapshotOfEqualTopicsSharesTheTable() {
        ClusterImage image = ClusterImage.EMPTY.apply(1, changes(200, 100));

        assertThat(load(image, image).topics).isSameAs(image.topics);
    }

    @Test
    void deletedTopicsFreeTheirSlots() {
        ClusterImage image = ClusterImage.EMPTY.apply(1, changes(500, 100));
        for (int i = 0; i < 50; i++) {
            image = image.apply(1, changes(100, 0)).apply(1, changes(500 - model.size(), 100));
        }

        assertThat(image.topics.heap.pages.size()).isLessThanOrEqualTo(500 / TopicPage.SLOTS + 1);
    }

    @Test
    void findsTopicsWithEqualHashes() throws IOException {
        TopicImage dot = topic(new Uuid(0, 7), "a.b");
        TopicImage underscore = topic(new Uuid(1, 7 ^ 0x9E3779B97F4A7C15L), "a_b");
        ClusterImage onHeap =
                Rewrites.NEW_CLUSTER.apply(1, List.of(new TopicCreated(dot), new TopicCreated(underscore)));

        for (ClusterImage image : List.of(onHeap, Rewrites.flush(onHeap, new TopicCache(0)))) {

            assertHolds(image, new TreeMap<>(Map.of("a.b", dot, "a_b", underscore)));
            assertThat(image.topicCollidingWith("a_b")).contains(dot);
            assertThat(image.topicCollidingWith("a-b")).isEmpty();
        }
    }

    @Test
    void rejectsDuplicateAndUnstorableTopics() {
        TopicCreated first = new TopicCreated(topic(new Uuid(1, 1), "m"));
        for (TopicImage second : List.of(
                topic(new Uuid(1, 1), "a"),
                topic(new Uuid(1, 1), "z"),
                topic(new Uuid(2, 2), "m"),
                topic(new Uuid(2, 2), "\u0100"),
                topic(new Uuid(2, 2), "z".repeat(250)))) {
            assertThatThrownBy(() -> ClusterImage.EMPTY.apply(1, List.of(first, new TopicCreated(second))))
                    .isInstanceOf(IllegalStateException.class);
        }
    }

    /** Changes the model and returns the records that do the same. */
    private List<MetadataRecord> changes(int count, int percentCreated) {
        List<MetadataRecord> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String name = "t" + random.nextInt(30_000);
            name += "x".repeat(random.nextInt(50) == 0 ? 249 - name.length() : 0);
            boolean creates = random.nextInt(100) < percentCreated;
            Map.Entry<String, TopicImage> next = model.ceilingEntry(name);
            TopicImage old = creates
                    ? model.get(name)
                    : model.isEmpty() ? null : (next == null ? model.firstEntry() : next).getValue();
            if (old != null && random.nextInt(10) == 0) {
                Configs configs = Configs.of(Map.of("retention.ms", "" + random.nextInt(3)));
                int partitions = old.partitionCount() + 1 + random.nextInt(40);
                model.put(old.name(), old.withConfigs(configs).withPartitions(partitions, old.placements()));
                records.add(new TopicConfigsChanged(old.id(), configs));
                records.add(new PartitionsAdded(old.id(), partitions, old.placements()));
                continue;
            }
            if (old != null) {
                records.add(new TopicDeleted(model.remove(old.name()).id()));
            }
            if (creates) {
                model.put(name, topic(new Uuid(random.nextLong(), random.nextLong()), name));
                records.add(new TopicCreated(model.get(name)));
            }
        }
        return records;
    }

    private TopicImage topic(Uuid id, String name) {
        return new TopicImage(
                id, name, 1, false, Placements.of(new Placement(0, 0, random.nextInt(4), 1, 4)), Configs.EMPTY);
    }

    /** Transfers an image in chunks, reading each one twice as two brokers would. */
    private static ClusterImage load(ClusterImage image, ClusterImage replaced) {
        SnapshotCodec.Chunks chunks = new SnapshotCodec.Chunks(image);
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder(replaced);
        for (int i = 0; i < chunks.known(); i++) {
            byte[] chunk = chunks.get(i);
            assertThat(Arrays.equals(chunks.get(i), chunk)).isTrue();
            decoder.accept(chunk);
        }
        return decoder.finish().image();
    }

    private static void assertHolds(ClusterImage image, SortedMap<String, TopicImage> expected) {
        List<TopicImage> all = List.copyOf(expected.values());
        List<TopicImage> listed = image.topicsWithPrefix("");
        assertThat(listed).isEqualTo(all);
        for (int from = all.size() - 1; from >= 0; from -= 1 + all.size() / 50) {
            assertThat(listed.get(from)).isEqualTo(all.get(from));
            assertThat(listed.subList(from, all.size()).iterator().next()).isEqualTo(all.get(from));
        }
        assertThat(image.partitionCount())
                .isEqualTo(all.stream().mapToLong(TopicImage::partitionCount).sum());
        assertThat(all)
                .allMatch(topic -> image.topic(topic.name()).equals(Optional.of(topic))
                        && image.topic(topic.id()).equals(Optional.of(topic))
                        && image.topic(topic.name() + "?").isEmpty());

        Uuid[] ids = Stream.concat(all.stream().map(TopicImage::id), Stream.of(new Uuid(9, 9)))
                .toArray(Uuid[]::new);
        TopicImage[] found = new TopicImage[ids.length];
        image.topics(ids, ids.length, found);
        assertThat(Arrays.asList(found).subList(0, all.size())).isEqualTo(all);
        assertThat(found[all.size()]).isNull();

        assertThat(image.topicNames("t1", "t15"))
                .isEqualTo(List.copyOf(expected.subMap("t15", "t2").keySet()));
        assertThat(image.topicNames("t1", "u")).isEmpty();
        assertThat(image.topicsWithShape(topic -> topic.partitionCount() > 1).toList())
                .isEqualTo(
                        all.stream().filter(topic -> topic.partitionCount() > 1).toList());
        assertThat(image.topicsWithShape(topic -> false)).isEmpty();
        assertThat(image.firstTopicWithShape("t2", topic -> topic.partitionCount() > 1))
                .isEqualTo(expected.subMap("t2", "t3").values().stream()
                        .filter(topic -> topic.partitionCount() > 1)
                        .findFirst());
    }

    private void assertChanges(ImageChanges changes, Map<String, TopicImage> before) {
        Map<String, TopicImage> patched = new TreeMap<>(before);
        assertThat(changes.topicsDeleted())
                .allMatch(topic -> topic.equals(patched.remove(topic.name()))
                        && !(model.containsKey(topic.name())
                                && model.get(topic.name()).id().equals(topic.id())));
        assertThat(changes.topicsCreated()).allMatch(topic -> patched.put(topic.name(), topic) == null);
        assertThat(changes.topicsChanged()).allMatch(topic -> {
            TopicImage old = patched.put(topic.name(), topic);
            return old.id().equals(topic.id()) && !old.equals(topic);
        });
        assertThat(patched).isEqualTo(model);
    }
}
