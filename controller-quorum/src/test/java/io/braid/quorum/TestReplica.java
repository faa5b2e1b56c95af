package io.braid.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.RequestId;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.log.disk.DurableFiles;
import io.braid.quorum.message.RecordBatch;
import io.braid.quorum.raft.MetadataReplica;
import io.braid.quorum.raft.QuorumListener;
import io.braid.quorum.store.TopicStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** A controller's metadata with real topic files and a feed, but without Raft. */
public final class TestReplica implements AutoCloseable {
    public final TopicStore topics;
    public final MetadataReplica replica;
    public final MetadataFeed feed = new MetadataFeed();
    private final Uuid client = Uuid.randomUuid();
    private long index;

    public TestReplica(Path directory, int level) {
        topics = TestClusters.store(directory, 2);
        replica = new MetadataReplica(topics, TestClusters::unexpected);
        replica.addListener(new QuorumListener() {
            @Override
            public void onApplied(
                    ClusterImage before, ClusterImage after, List<MetadataRecord> records, RequestId cause) {
                feed.add(before, after, records, RecordBatch.originOf(cause));
            }
        });
        apply(new Command.CreateCluster("test", (short) level));
        apply(new Command.UnfenceBroker(1, apply(TestClusters.registration(1)).value()));
    }

    public CommandResult apply(Command command) {
        CommandResult result = replica.apply(++index, () -> new Proposal(new RequestId(client, index, index), command));
        assertThat(result.ok()).as(result.message()).isTrue();
        return result;
    }

    public void create(int from, int count) {
        apply(TestClusters.topics(from, count, 12));
    }

    public void deleteFirst() {
        TopicImage topic = image().topicsWithPrefix("").get(0);
        apply(new Command.DeleteTopics(List.of(new Command.TopicRef(topic.name(), topic.id()))));
    }

    public ClusterImage image() {
        return replica.state().image();
    }

    public static List<Path> topicFiles(Path directory) throws IOException {
        return DurableFiles.list(directory).stream()
                .filter(file -> file.getFileName().toString().matches("topics-\\w+"))
                .toList();
    }

    public static void flipBit(Path file, int position) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[Math.floorMod(position, bytes.length)] ^= 1;
        Files.write(file, bytes, StandardOpenOption.WRITE);
    }

    @Override
    public void close() {
        replica.close();
        topics.close();
    }
}
