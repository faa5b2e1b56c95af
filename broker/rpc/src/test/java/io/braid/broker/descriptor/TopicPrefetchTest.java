package io.braid.broker.descriptor;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicCache;
import io.braid.image.TopicFile;
import io.braid.image.TopicImage;
import io.braid.image.TopicRewrite;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TopicPrefetchTest {
    private static final int TOPICS = 2_000;

    private final ArrayDeque<Runnable> reads = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();
    private final ConnectionState connection = new ConnectionState(
            NodeRuntime.SYSTEM,
            1,
            "PLAINTEXT",
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
            Principal.ANONYMOUS);
    private ClusterImage image;
    private final TopicPrefetch prefetch = new TopicPrefetch(() -> image, reads::add);

    @BeforeEach
    void storeTopics(@TempDir Path dir) throws IOException {
        List<MetadataRecord> records =
                new ArrayList<>(List.of(new MetadataRecord.ClusterCreated("c", MetadataVersion.LATEST)));
        for (int i = 0; i < TOPICS; i++) {
            records.add(new MetadataRecord.TopicCreated(new TopicImage(
                    new Uuid(1, i), "t" + i, 1, false, Placements.of(new Placement(0, 0, 0, 1, 1)), Configs.EMPTY)));
        }
        image = ClusterImage.EMPTY.apply(1, records);
        TopicRewrite flush = TopicRewrite.flush(image, 1).orElseThrow();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (SeekableByteChannel scratch = Files.newByteChannel(
                dir.resolve("scratch"), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            flush.writeTo(Channels.newChannel(out), scratch);
        }
        image = flush.applyTo(image, new TopicFile("f", ByteBuffer.wrap(out.toByteArray()), new TopicCache(0)));
    }

    private void request(String topic) {
        prefetch.run(
                connection,
                visitor -> visitor.name(topic),
                () -> events.add(
                        image.isTopicInMemory(topic) && !connection.closed() ? topic : "too early or too late"));
    }

    @Test
    void laterRequestsAndTheCloseWaitForAColdTopic() {
        connection.onClose(() -> events.add("closed"));
        assertThat(image.topic("t0")).isPresent();
        List.of("t0", "t1", "t0", "t2", "unknown").forEach(this::request);
        connection.markClosed();
        assertThat(events).containsExactly("t0");
        assertThat(reads).hasSize(1);

        reads.remove().run();
        assertThat(events).containsExactly("t0", "t1", "t0");

        reads.remove().run();
        assertThat(events).containsExactly("t0", "t1", "t0", "t2", "unknown", "closed");
    }

    @Test
    void requestThatArrivesDuringAHandlerRunsAfterIt() {
        prefetch.run(connection, visitor -> visitor.id(new Uuid(1, 1)), () -> {
            request("t1");
            events.add("first");
        });

        reads.remove().run();

        assertThat(events).containsExactly("first", "t1");
    }

    @Test
    void requestWithMoreTopicsThanTheCacheHoldsIsLoadedOnce() {
        NamedTopics all = visitor -> image.topicNames("", "").forEach(visitor::name);
        prefetch.run(connection, all, () -> events.add("all"));

        reads.remove().run();

        assertThat(all.areInMemory(image)).isFalse();
        assertThat(events).containsExactly("all");
    }

    @Test
    void everyKafkaRequestWithATopicFieldHasARow() {
        Stream<ApiKeys> withoutRow = Stream.of(ApiKeys.values())
                .filter(api -> ApiDescriptors.has(api.id))
                .filter(api -> Stream.of(api.messageType.requestSchemas())
                        .anyMatch(schema -> String.valueOf(schema).contains("topic")))
                .filter(api -> RequestTopics.of(api.messageType.newRequest()).equals(NamedTopics.NONE));

        // The first two look topics up in the background, the third names only the metadata log, and the last
        // never looks topics up.
        assertThat(withoutRow)
                .containsExactly(
                        ApiKeys.ALTER_REPLICA_LOG_DIRS,
                        ApiKeys.DESCRIBE_LOG_DIRS,
                        ApiKeys.DESCRIBE_QUORUM,
                        ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE);
    }

    @Test
    void backgroundReadersNeitherCacheNorCompareAllTopics() {
        Uuid id = new Uuid(1, 7);
        assertThat(image.peekTopic(id).map(TopicImage::name)).contains("t7");
        assertThat(image.isTopicInMemory(id)).isFalse();

        ClusterImage next = image.apply(2, List.of(new MetadataRecord.TopicDeleted(id)));
        assertThat(next.recentChangesSince(image).orElseThrow().topicsDeleted()).hasSize(1);
        ClusterImage unrelated = ClusterImage.EMPTY.apply(
                1, List.of(new MetadataRecord.TopicCreated(image.peekTopic(id).orElseThrow())));
        assertThat(next.recentChangesSince(unrelated)).isEmpty();
    }
}
