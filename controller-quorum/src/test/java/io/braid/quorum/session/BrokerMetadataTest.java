package io.braid.quorum.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.MetadataVersion;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.SnapshotServer;
import io.braid.quorum.TestClusters;
import io.braid.quorum.TestReplica;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.VendorResponse;
import io.braid.quorum.store.TopicStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test starts with a stopped broker that has a copy of the metadata. */
class BrokerMetadataTest {
    @TempDir
    Path directory;

    @TempDir
    Path controllers;

    private TestReplica controller;
    private long fileBytes;

    @BeforeEach
    void newBrokerCopiesTheFile() throws Exception {
        controller = new TestReplica(controllers.resolve("first"), MetadataVersion.LATEST);
        controller.create(0, 20_000);
        fileBytes = TopicStore.fileBytes(controller.image());
        assertThat(runBroker("", true)).isGreaterThan(fileBytes);
        assertThat(TestReplica.topicFiles(directory))
                .containsExactly(directory.resolve(
                        TopicStore.files(controller.image()).get(0).name()));
    }

    @AfterEach
    void close() {
        controller.close();
    }

    @Test
    void restartFetchesOnlyWhatChanged() {
        controller.create(20_000, 10);
        assertThat(runBroker("test", true)).as("records only").isZero();
        assertThat(runBroker("test", false))
                .as("a snapshot without the known file")
                .isBetween(1L, fileBytes / 2);
    }

    @Test
    void unusableCopyIsDiscarded() throws Exception {
        assertThat(runBroker("another cluster", true)).isGreaterThan(fileBytes);
        TestReplica.flipBit(TestReplica.topicFiles(directory).get(0), -1);
        assertThat(runBroker("test", true)).isGreaterThan(fileBytes);
        new MetadataCopy(directory).onCorrupt();
        assertThat(runBroker("test", true)).isGreaterThan(fileBytes);
    }

    @Test
    void copyOfAnotherHistoryWithTheSameVersionsIsDiscarded() {
        long version = controller.image().version();
        controller.close();
        controller = new TestReplica(controllers.resolve("second"), MetadataVersion.LATEST);
        controller.create(0, 5);
        controller.apply(TestClusters.registration(2));
        controller.deleteFirst();
        assertThat(controller.image().version()).isEqualTo(version);

        assertThat(runBroker("test", true)).isPositive();
    }

    @Test
    void abortedTransferLeavesNoFiles() throws Exception {
        try (TopicStore topics = TestClusters.store(directory, 2)) {
            BrokerMetadata broker = register("test", topics, new ImageHolder());
            SnapshotServer server = new SnapshotServer(Runnable::run);
            for (int part = 0; part < 2; part++) {
                broker.onResponse(
                        server.respond(broker.nextRequest(), controller.image(), 0, VendorResponse.Leader.UNKNOWN, 0)
                                .join(),
                        true);
            }
            Path working = directory.resolve("working-topics/1");
            assertThat(working).isNotEmptyDirectory();

            broker.abortSnapshot();
            broker.onResponse(FetchMetadataResponse.of(controller.image(), VendorResponse.Leader.UNKNOWN), true);

            assertThat(working).isEmptyDirectory();
        }
    }

    /** Starts a broker, checks its image before and after a change, stops it, and returns the bytes of its snapshots. */
    private long runBroker(String clusterId, boolean feedReachesBack) {
        try (TopicStore topics = TestClusters.store(directory, 2)) {
            ImageHolder images = new ImageHolder();
            BrokerMetadata broker = register(clusterId, topics, images);
            broker.loadCopy();
            long bytes = catchUp(broker, images, feedReachesBack);
            controller.deleteFirst();
            catchUp(broker, images, true);
            broker.save();
            broker.close();
            return bytes;
        }
    }

    private BrokerMetadata register(String clusterId, TopicStore topics, ImageHolder images) {
        Duration unused = Duration.ofSeconds(1);
        SessionConfig config = new SessionConfig(
                TestClusters.registration(2), clusterId, unused, unused, unused, unused, MetadataPeers.NONE);
        controller.apply(config.registration());
        SessionThread thread = new SessionThread(NodeRuntime.SYSTEM, config);
        thread.close(() -> {}); // the test's thread takes its place
        return new BrokerMetadata(
                config, new BrokerSession.Storage(topics, Optional.of(new MetadataCopy(directory))), thread, images);
    }

    private long catchUp(BrokerMetadata broker, ImageHolder images, boolean feedReachesBack) {
        SnapshotServer server = new SnapshotServer(Runnable::run);
        long bytes = 0;
        for (int round = 0;
                round < 100 && images.image().version() < controller.image().version();
                round++) {
            FetchMetadataRequest request = broker.nextRequest();
            FetchMetadataResponse response = controller
                    .feed
                    .after(request.afterVersion(), 1)
                    .filter(batches -> feedReachesBack && request.afterVersion() > 0)
                    .map(batches -> FetchMetadataResponse.of(batches, VendorResponse.Leader.UNKNOWN))
                    .orElseGet(() -> server.respond(request, controller.image(), 0, VendorResponse.Leader.UNKNOWN, 0)
                            .join());
            bytes += response.chunks().stream().mapToLong(chunk -> chunk.length).sum();
            broker.onResponse(response, true);
        }
        assertThat(images.image()).isEqualTo(controller.image());
        assertThat(images.image().heapTopics()).isEmpty();
        return bytes;
    }
}
