package io.braid.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.VendorResponse.Leader;
import io.braid.quorum.session.MetadataPuller;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class SnapshotServerTest {
    private final MetadataFeed feed = new MetadataFeed();
    private final SnapshotServer server = new SnapshotServer(Runnable::run);

    @Test
    void twoBrokersFinishWhileTopicsAreCreated() {
        createTopics(20_000);
        List<MetadataPuller> pullers = List.of(new MetadataPuller(1, 0), new MetadataPuller(2, 0));
        ClusterImage[] images = {ClusterImage.EMPTY, ClusterImage.EMPTY};
        ClusterImage first = feed.image();

        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < images.length; i++) {
                if (images[i].version() == 0) {
                    FetchMetadataResponse response = server.respond(
                                    pullers.get(i).nextRequest(images[i]),
                                    feed.image(),
                                    feed.oldestVersion(),
                                    Leader.UNKNOWN,
                                    0)
                            .join();
                    images[i] = pullers.get(i).onResponse(response, images[i]);
                }
                createTopics(1);
            }
        }

        assertThat(images).containsOnly(first);
    }

    private void createTopics(int count) {
        ClusterImage before = feed.image();
        Placements placements = Placements.of(new Placement(0, 0, 0, 1, 1));
        List<MetadataRecord> records = IntStream.range(before.topicCount(), before.topicCount() + count)
                .<MetadataRecord>mapToObj(i -> new MetadataRecord.TopicCreated(
                        new TopicImage(new Uuid(1, i), "t" + (100_000 + i), 1, false, placements, Configs.EMPTY)))
                .toList();
        feed.add(before, before.apply(before.version() + 1, records), records);
    }
}
