package io.braid.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.topic.DeletePrefixHandler;
import io.braid.broker.topic.LogDirs;
import io.braid.broker.topic.TopicSumsHandler;
import io.braid.controller.Command;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.CopyKey;
import io.braid.image.TopicImage;
import io.braid.protocol.page.DeletePrefixRequest;
import io.braid.protocol.page.DeletePrefixResponse;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.page.TopicSum;
import io.braid.protocol.page.TopicSumsRequest;
import io.braid.protocol.page.TopicSumsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests the handlers that operate on all topics with a prefix. */
class PrefixHandlersTest {
    private static final short VERSION = 0;

    private final Fixture cluster = new Fixture();

    private long nowNs;

    private void create(int partitions, List<String> topics) {
        cluster.controller.apply(new Command.CreateTopics(
                topics.stream()
                        .map(name -> NewTopic.of(Uuid.randomUuid(), name, partitions, -1, Map.of()))
                        .toList(),
                PoolPolicy.DEFAULT,
                false));
    }

    private DeletePrefixResponse delete(String prefix, String after, int maxMs) {
        var handler = new DeletePrefixHandler(
                cluster,
                (caller, operation, type, name) -> cluster.authorizer.allows(caller, operation, type, name),
                true,
                () -> nowNs += 1_000_000_000,
                Runnable::run);
        return handler.respond(Fixture.caller(), VERSION, new DeletePrefixRequest(prefix, after, maxMs))
                .join();
    }

    @Test
    void manyTopicsAreDeletedInBatchesAndOthersRemain() {
        int many = DeletePrefixHandler.TOPICS_PER_COMMAND + 100;
        create(2, IntStream.range(0, many).mapToObj(i -> "a." + i).toList());
        create(1, List.of("a", "a-1", "b"));

        DeletePrefixResponse started = delete("a.", "", 500);

        assertThat(started.deleted()).isEqualTo(DeletePrefixHandler.TOPICS_PER_COMMAND);
        assertThat(started.partitions()).isEqualTo(2L * DeletePrefixHandler.TOPICS_PER_COMMAND);
        assertThat(started.next()).startsWith("a.");
        DeletePrefixResponse ended = delete("a.", started.next(), 60_000);
        assertThat(ended.deleted()).isEqualTo(100);
        assertThat(ended.next()).isEmpty();
        assertThat(cluster.image().topicNames("", "")).containsExactly("a", "a-1", "b");
        assertThat(cluster.submitted)
                .allMatch(command ->
                        ((Command.DeleteTopics) command).topics().size() <= DeletePrefixHandler.TOPICS_PER_COMMAND);
    }

    @Test
    void topicsThatCallerMayNotDeleteRemain() {
        create(1, List.of("a.hidden", "a.mine", "a.seen"));
        cluster.authorizer = (caller, operation, type, name) ->
                name.equals("a.mine") || (name.equals("a.seen") && operation == AclOperation.DESCRIBE);

        DeletePrefixResponse response = delete("a.", "", 1000);

        assertThat(response.deleted()).isEqualTo(1);
        assertThat(response.denied()).isEqualTo(1); // the hidden topic is not counted
        assertThat(cluster.image().topicNames("", "")).containsExactly("a.hidden", "a.seen");
        assertThat(delete("", "", 1000).error()).isEqualTo(Errors.INVALID_REQUEST);
    }

    /** Each partition holds 10 records of 7 bytes, of which 4 were deleted. */
    private TopicSumsResponse sums(TopicSumsRequest request) {
        LogDirs stored = new LogDirs() {
            @Override
            public List<Directory> directories() {
                return List.of();
            }

            @Override
            public int directoryOf(int shardId) {
                return 0;
            }

            @Override
            public CompletableFuture<Void> forEachStored(int shardId, Consumer<Stored> visitor) {
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public CompletableFuture<List<Stored>> stored(int shardId, List<CopyKey> wanted) {
                return CompletableFuture.completedFuture(wanted.stream()
                        .map(partition -> new Stored(partition, 42, 4, 10))
                        .toList());
            }
        };
        var handler = new TopicSumsHandler(Fixture.NODE, cluster, cluster.authorizer, stored, Runnable::run);
        return handler.respond(Fixture.caller(), VERSION, request).join();
    }

    @Test
    void topicsAreSummedByLevel() {
        create(2, List.of("a.x.1", "a.x.2", "a.y", "b"));
        create(1, List.of("a.x", "a"));

        assertThat(sums(new TopicSumsRequest("a.", ".", true, PartitionCursor.START, PartitionCursor.START))
                        .sums())
                .containsExactly(
                        new TopicSum("a.x", 1, 1, 6, 42, 10),
                        new TopicSum("a.x.", 2, 4, 24, 168, 40),
                        new TopicSum("a.y", 1, 2, 12, 84, 20));
        assertThat(sums(new TopicSumsRequest("", "", true, PartitionCursor.START, PartitionCursor.START))
                        .sums())
                .containsExactly(new TopicSum("", 6, 10, 60, 420, 100));
        assertThat(sums(new TopicSumsRequest("a.x", "", false, PartitionCursor.START, PartitionCursor.START))
                        .sums())
                .containsExactly(new TopicSum("a.x", 3, 5, 0, 0, 0));
    }

    @Test
    void cursorOfSumsNamesOnlyVisibleTopics() {
        create(TopicSumsHandler.MAX_PARTITIONS, List.of("a"));
        create(1, List.of("b.hidden", "c"));
        cluster.authorizer = (caller, operation, type, name) -> !name.endsWith(".hidden");

        assertThat(sums(new TopicSumsRequest("", "", true, PartitionCursor.START, PartitionCursor.START))
                        .next())
                .isEqualTo(new PartitionCursor("c", 0));
    }

    @Test
    void cursorBeyondLastPartitionDoesNotOverflow() {
        create(1, List.of("a"));
        PartitionCursor beyond = new PartitionCursor("a", Integer.MAX_VALUE);

        assertThat(sums(new TopicSumsRequest("", "", true, beyond, PartitionCursor.START))
                        .next())
                .isEqualTo(PartitionCursor.START);
    }

    @Test
    void pagesOfLargeTopicAddUpToTotal() {
        create(2 * TopicSumsHandler.MAX_PARTITIONS + 7, List.of("large"));
        create(1, List.of("small"));
        TopicImage large = cluster.topic("large");

        List<TopicSum> found = new ArrayList<>();
        PartitionCursor next = PartitionCursor.START;
        do {
            TopicSumsResponse page = sums(new TopicSumsRequest("", "", true, next, PartitionCursor.START));
            // Request the same range, as from another broker.
            assertThat(sums(new TopicSumsRequest("", "", true, next, page.next()))
                            .sums())
                    .isEqualTo(page.sums());
            found.addAll(page.sums());
            next = page.next();
        } while (!next.isStart());

        assertThat(found).hasSize(3);
        assertThat(found.stream().reduce(TopicSum.none(""), TopicSum::plus))
                .isEqualTo(new TopicSum(
                        "",
                        2,
                        large.partitionCount() + 1,
                        6L * (large.partitionCount() + 1),
                        42L * (large.partitionCount() + 1),
                        10L * (large.partitionCount() + 1)));
    }
}
