package io.braid.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class TopicFileTest {
    private static final String VERSION_0 = "000000000000000700000000000000000000000000086465766963652e30"
            + "0000000000000007000000000000000100000001070831000000"
            + "00000000000000000000003500000003"
            + "00000000000000000000000000000000e804c62700000001b814676b000000020000000000000000"
            + "390d6da20000000162246ee90000000200000000000000000000000000000000"
            + "15e9d53c42544f50000000000000000200000038000000480000007000000090225ce648";

    private final TopicCache cache = new TopicCache(1 << 20);

    @Test
    void keepsItsFormat() throws IOException {
        byte[] file = Rewrites.write(
                TopicRewrite.flush(withTopics(Rewrites.NEW_CLUSTER, 0, 2), 1).orElseThrow());

        assertThat(HexFormat.of().formatHex(file)).isEqualTo(VERSION_0);
    }

    @Test
    void reportsEveryCorruptByteInsteadOfReturningAWrongResult() throws IOException {
        ClusterImage image = withTopics(Rewrites.NEW_CLUSTER, 0, 400);
        TopicRewrite flush = TopicRewrite.flush(image, 1).orElseThrow();
        byte[] good = Rewrites.write(flush);
        for (int at = 0; at < good.length; at += at < good.length - 200 ? 97 : 1) {
            byte[] bad = good.clone();
            bad[at] ^= 4;
            List<Exception> reported = new ArrayList<>();

            assertThatThrownBy(() -> {
                        ClusterImage stored = flush.applyTo(
                                image,
                                new TopicFile("7.topics", ByteBuffer.wrap(bad), new TopicCache(0, reported::add)));
                        image.forEachTopic(topic -> {
                            assertThat(stored.topics.read(topic.id())).isEqualTo(topic);
                            assertThat(stored.topic(topic.name())).contains(topic);
                        });
                    })
                    .isInstanceOf(CorruptTopicFileException.class)
                    .hasMessageContaining("7.topics")
                    .isIn(reported);
        }
    }

    @Test
    void lookupsStayInMemoryAndUnknownNamesEvictNoTopic() throws IOException {
        ClusterImage image = Rewrites.flush(withTopics(Rewrites.NEW_CLUSTER, 0, 10), cache);
        assertThat(image.isTopicInMemory("device.1")).isFalse();

        Uuid id = image.topic("device.1").orElseThrow().id();
        assertThat(IntStream.range(10, 50_000).mapToObj(i -> "device." + i))
                .allMatch(name -> image.topic(name).isEmpty() && image.isTopicInMemory(name));

        assertThat(image.isTopicInMemory("device.1")).isTrue();
        assertThat(image.isTopicInMemory(id)).isTrue();
        assertThat(Rewrites.flush(withTopics(image, 49_999, 50_000), cache).topic("device.49999"))
                .isPresent();
    }

    @Test
    void concurrentLookupsAreCorrectWhileTheCacheOverwritesItself() throws IOException {
        TopicCache small = new TopicCache(400_000);
        ClusterImage image = Rewrites.flush(withTopics(Rewrites.NEW_CLUSTER, 0, 10_000), small);

        assertThat(new SplittableRandom(1)
                        .ints(400_000, 0, 10_000)
                        .parallel()
                        .mapToObj(TopicFileTest::topic)
                        .filter(topic -> !Optional.of(topic)
                                .equals(topic.idLsb() % 2 == 0 ? image.topic(topic.id()) : image.topic(topic.name()))))
                .isEmpty();
        assertThat(small.bytes()).isBetween(300_000L, 400_000L);
    }

    @Test
    void mergesKeepFewFilesAndChangeNoTopic() throws IOException {
        ClusterImage image = Rewrites.NEW_CLUSTER;
        for (int i = 0; i < 300; i++) {
            ClusterImage before = image;
            image = Rewrites.flush(withTopics(image, i, i + 1), cache);
            image = Rewrites.apply(TopicRewrite.merge(image), image, cache);

            assertThat(image.storedTopics()).hasSizeLessThan(12);
            assertThat(image.changesSince(before).topicsCreated()).containsExactly(topic(i));
            assertThat(image.topics.journal.stepsSince(before.topics.journal).isPresent())
                    .isEqualTo(i > 0);
        }
    }

    @Test
    void divergedImagesAreComparedByTheirJournals() throws IOException {
        ClusterImage shared = Rewrites.flush(withTopics(Rewrites.NEW_CLUSTER, 0, 10), cache);
        ClusterImage broker = withTopics(withTopics(shared, 10, 11), 11, 12);
        ClusterImage controller = Rewrites.flush(withTopics(shared, 10, 13), cache);

        ImageChanges changes = controller.recentChangesSince(broker).orElseThrow();

        assertThat(changes.topicsCreated()).containsExactly(topic(12));
        assertThat(changes.topicsDeleted()).isEmpty();
        assertThat(changes.topicsChanged()).isEmpty();
        assertThat(broker.changesSince(controller).topicsDeleted()).containsExactly(topic(12));
    }

    @Test
    void journalForgetsOldChanges() {
        List<TopicJournal> journals = new ArrayList<>(List.of(new TopicJournal()));
        for (int i = 0; i < 300; i++) {
            journals.add(journals.get(i).then(new long[2_000], true, false));
        }

        assertThat(journals.get(300).stepsSince(journals.get(0))).isEmpty();
        assertThat(journals.get(300).stepsSince(journals.get(60)).orElseThrow()).hasSize(240);
    }

    @Test
    void filesNeedLittleHeapAndAreNotWrittenWhileReplayingAnOlderLevel() {
        TopicShapes.Totals fleet = new TopicShapes.Totals(null, 7_000_000_000L, 7_000_000_000L, 100_000_000);
        ClusterImage old = ClusterImage.EMPTY.apply(1, List.of(new MetadataRecord.ClusterCreated("c", (short) 14)));

        assertThat(TopicRewrite.flush(withTopics(old, 0, 5), 1)).isEmpty();
        assertThat(Footprint.of(fleet)).isBetween(150_000_000L, 200_000_000L);
    }

    private static ClusterImage withTopics(ClusterImage image, int from, int to) {
        return image.apply(
                1,
                IntStream.range(from, to)
                        .<MetadataRecord>mapToObj(i -> new MetadataRecord.TopicCreated(topic(i)))
                        .toList());
    }

    private static TopicImage topic(int i) {
        return new TopicImage(
                new Uuid(7, i),
                "device." + i,
                1 + i % 2,
                false,
                Placements.of(new Placement(0, 0, 0, 1, 4)),
                Configs.EMPTY);
    }
}
