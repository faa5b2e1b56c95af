package io.braid.simulation.scale;

import io.braid.client.routing.RoutingTable;
import io.braid.controller.state.MetadataState;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.log.disk.DurableFiles;
import io.braid.protocol.json.Fields;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.store.SnapshotFiles;
import io.braid.quorum.store.TopicStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Measures the size of the in-memory image, its snapshot and the clients' routing tables. */
record SizeMeasurements(Metadata metadata, ClusterSize size) {
    private static final int REPETITIONS = 5;

    /** Measures the image's heap size and its snapshot, both as a controller's file and as sent to brokers. */
    Map<String, Object> image() {
        List<byte[]> chunks = new ArrayList<>();
        SnapshotCodec.encode(metadata.image(), chunks::add);
        long bytes = chunks.stream().mapToLong(chunk -> chunk.length).sum();
        long heap = Measured.retained(() -> decoded(chunks));
        Measured writing = Measured.of(REPETITIONS, () -> {
            long[] written = new long[1];
            SnapshotCodec.encode(metadata.image(), chunk -> written[0] += chunk.length);
            return written;
        });
        Measured loading = Measured.of(REPETITIONS, () -> decoded(chunks));
        Measured[] file = file();
        return Fields.of("imageHeapBytes", heap)
                .with("imageHeapBytesPerTopic", heap / size.topics())
                .with("snapshotBytes", bytes)
                .with("snapshotEncodeMs", ResultFields.rounded(writing.ns() / 1e6))
                .with("snapshotEncodeAllocatedBytes", writing.allocatedBytes())
                .with("snapshotDecodeMs", ResultFields.rounded(loading.ns() / 1e6))
                .with("snapshotDecodeAllocatedBytes", loading.allocatedBytes())
                .with("snapshotFileWriteMs", ResultFields.rounded(file[0].ns() / 1e6))
                .with("snapshotFileReadMs", ResultFields.rounded(file[1].ns() / 1e6))
                .with("snapshotToAllBrokersBytes", bytes * size.brokers())
                .with("snapshotToAllBrokersMs", ResultFields.rounded(LinkModel.wireNs(bytes) * size.brokers() / 1e6));
    }

    private static MetadataState decoded(List<byte[]> chunks) {
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        chunks.forEach(decoder::accept);
        return decoder.finish();
    }

    private Measured[] file() {
        try {
            Path directory = Files.createTempDirectory("braid-scale");
            Path file = directory.resolve("snapshot");
            try (TopicStore topics =
                    new TopicStore(NodeRuntime.SYSTEM, directory, TopicStore.Settings.DEFAULT, e -> {})) {
                Measured writing = Measured.of(REPETITIONS, () -> SnapshotFiles.write(metadata.state(), file, topics));
                Measured reading = Measured.of(REPETITIONS, () -> SnapshotFiles.read(file, ClusterImage.EMPTY, topics));
                return new Measured[] {writing, reading};
            } finally {
                DurableFiles.deleteTree(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Measures a client's cost of starting to watch some topics.
     *
     * @param description a description of the topics for the result line
     */
    Map<String, Object> subscription(String description, WatchedTopics subscription, ClusterImage image) {
        ByteBuffer response = WatchedTopics.respond(subscription.firstRequest(), image, Optional.empty());
        Measured responding = Measured.of(
                REPETITIONS, () -> WatchedTopics.respond(subscription.firstRequest(), image, Optional.empty()));
        Measured applying = Measured.of(REPETITIONS, () -> WatchedTopics.apply(RoutingTable.EMPTY, response));
        long heap = Measured.retained(() -> WatchedTopics.apply(RoutingTable.EMPTY, response));
        long partitions = subscription.topics.stream()
                .mapToLong(name -> image.topic(name).orElseThrow().partitionCount())
                .sum();
        return Fields.of("what", description)
                .with("topicsWatched", subscription.topics.size())
                .with("partitionsWatched", partitions)
                .with("answerBytes", response.remaining())
                .with("answerUs", ResultFields.rounded(responding.us()))
                .with("answerAllocatedBytes", responding.allocatedBytes())
                .with("routeUs", ResultFields.rounded(applying.us()))
                .with("clientHeapBytes", heap)
                .with("allClientsHeapBytes", heap * size.clients());
    }
}
