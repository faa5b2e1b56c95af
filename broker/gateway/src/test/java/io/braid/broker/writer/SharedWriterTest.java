package io.braid.broker.writer;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Caller;
import io.braid.broker.data.Sender;
import io.braid.broker.data.WriteResult;
import io.braid.broker.gateway.ForwardedData;
import io.braid.broker.gateway.InternalRequests;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.protocol.Principal;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.stream.StreamChange;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

class SharedWriterTest {
    private static final ClusterImage IMAGE =
            ClusterImage.EMPTY.apply(1, List.of(new MetadataRecord.ClusterCreated("c", MetadataVersion.LATEST)));

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<RequestContext> sent = new ArrayList<>();
    private long producerIds;
    private final InternalRequests requests = new InternalRequests(sent::add);
    private final SharedWriter writer = new SharedWriter(
            requests,
            new ForwardedData(requests),
            () -> IMAGE,
            () -> CompletableFuture.completedFuture(OptionalLong.of(++producerIds)),
            CompletableFuture::new,
            Runnable::run);

    @Test
    void onlyTheAppendsOfOneHostShareARequest() {
        var first = append("127.0.0.1", 1);
        var second = append("127.0.0.1", 1);
        var otherTopic = append("127.0.0.1", 2);
        var otherHost = append("127.0.0.2", 1);

        assertThat(respond(Errors.NONE)).containsExactly("1:0 x2", "1:0 x1");
        assertThat(List.of(first, second, otherTopic))
                .map(one -> one.join().baseOffset())
                .containsExactly(10L, 11L, 10L);
        assertThat(otherHost).isNotDone();
        assertThat(sent.get(0).remoteAddress().getHostString()).isEqualTo("127.0.0.2");
    }

    @Test
    void laterAppendDoesNotFenceOneInFlight() {
        var slow = append("127.0.0.1", 1);
        channel.runPendingTasks();
        var concurrent = append("127.0.0.1", 1);

        assertThat(respond(Errors.NONE)).containsExactly("1:0 x1");
        assertThat(respond(Errors.NONE)).containsExactly("2:0 x1");
        var later = append("127.0.0.1", 1);
        assertThat(respond(Errors.NONE)).containsExactly("1:1 x1");
        assertThat(List.of(slow, concurrent, later)).allMatch(CompletableFuture::isDone);
    }

    @Test
    void busyPartitionUsesFewProducerIdsAndDelaysNoOther() {
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (int i = 0; i < 3 * AppendQueue.MAX_LANES; i++) {
            all.add(append("127.0.0." + (1 + i / 2), 1));
            channel.runPendingTasks();
        }
        all.add(append("127.0.0.1", 2));
        channel.runPendingTasks();

        assertThat(sent).hasSize(AppendQueue.MAX_LANES + 1);
        while (!sent.isEmpty()) {
            respond(Errors.NONE);
        }
        assertThat(all).allMatch(CompletableFuture::isDone);
        assertThat(producerIds).isEqualTo(AppendQueue.MAX_LANES);
    }

    @Test
    void invalidRecordFailsOnlyItsOwnAppend() {
        var bad = append("127.0.0.1", 1);
        var good = append("127.0.0.1", 1);

        respond(Errors.INVALID_RECORD);
        respond(Errors.INVALID_RECORD);
        respond(Errors.NONE);

        assertThat(bad.join().error()).isEqualTo(Errors.INVALID_RECORD);
        assertThat(good.join().baseOffset()).isEqualTo(10);
    }

    @Test
    void conditionalAppendsShareABatchUnlessTheyHaveOneKey() {
        var appends = Stream.of("a", "b", "c", "b").map(this::create).toList();
        channel.runPendingTasks();

        var shared =
                ((ProduceRequestData) sent.get(0).body()).topicData().iterator().next();
        assertThat(KeyRequirement.of(shared.partitionData().get(0)))
                .map(required -> Utils.utf8(required.key()))
                .containsExactly("a", "b", "c");
        assertThat(respond(Errors.NONE)).containsExactly("1:0 x3");
        assertThat(respond(Errors.NONE)).containsExactly("2:0 x1");
        assertThat(appends).map(one -> one.join().baseOffset()).containsExactly(10L, 11L, 12L, 10L);
    }

    @Test
    void conflictFailsOnlyItsOwnAppend() {
        var outdated = create("a");
        var current = create("b");

        assertThat(respond(KeyCondition.CONFLICT)).containsExactly("1:0 x2");
        respond(KeyCondition.CONFLICT);
        respond(Errors.NONE);

        assertThat(outdated.join().error()).isEqualTo(KeyCondition.CONFLICT);
        assertThat(current.join().baseOffset()).isEqualTo(10);
    }

    @Test
    void producerIdIsReplacedWhenItsEpochsAreExhausted() {
        List<String> last = List.of();
        for (int i = 0; i <= Short.MAX_VALUE; i++) {
            var unused = append("127.0.0.1", 1);
            last = respond(Errors.NONE);
        }

        assertThat(last).containsExactly("2:0 x1");
    }

    @Test
    void concurrentCreationsShareARequestAndEachNameHasOneCreator() {
        var created = Stream.of("a", "b", "a")
                .map(name -> writer.create(sender("127.0.0.1"), name, Map.of()))
                .toList();
        channel.runPendingTasks();
        CreateTopicsResponseData response = new CreateTopicsResponseData();
        ((CreateTopicsRequestData) sent.get(0).body())
                .topics()
                .forEach(topic -> response.topics().add(new CreatableTopicResult().setName(topic.name())));

        sent.remove(0).reply(response);
        channel.runPendingTasks();

        assertThat(sent).isEmpty();
        assertThat(created).map(CompletableFuture::join).containsExactly(true, true, false);
    }

    @Test
    void creationsThatWaitedAreSentWithoutADelayEvenAfterAFailure() {
        var first = Stream.of("a", "b", "c", "d")
                .map(name -> writer.create(sender("127.0.0.1"), name, Map.of()))
                .toList();
        channel.runPendingTasks();
        var waiting = writer.create(sender("127.0.0.1"), "e", Map.of());
        channel.runPendingTasks();
        assertThat(sent).hasSize(1);

        channel.freezeTime();
        sent.remove(0).close("no controller");
        channel.runPendingTasks();

        assertThat(first).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(waiting).isNotDone();
        assertThat(((CreateTopicsRequestData) sent.get(0).body()).topics())
                .map(CreateTopicsRequestData.CreatableTopic::name)
                .containsExactly("e");
    }

    private Sender sender(String host) {
        return new Sender(
                new Caller(Principal.ANONYMOUS, "HTTP", new InetSocketAddress(host, 1), "http"),
                channel.eventLoop(),
                pauseMs -> {},
                () -> false);
    }

    private static TopicImage topic(int id) {
        return new TopicImage(
                new Uuid(1, id), "t" + id, 1, false, Placements.of(new Placement(0, 0, 0, 1, 1)), Configs.EMPTY);
    }

    private CompletableFuture<WriteResult> append(String host, int id) {
        return writer.append(sender(host), Append.of(topic(id), 0, List.of(new SimpleRecord(new byte[1]))));
    }

    /** Appends to a key that must be absent. */
    private CompletableFuture<WriteResult> create(String key) {
        return writer.append(
                sender("127.0.0.1"),
                new Append(
                        topic(1),
                        0,
                        List.of(new SimpleRecord(Utils.utf8(key), new byte[1])),
                        StreamChange.NONE,
                        OptionalLong.empty(),
                        -1,
                        Optional.of(KeyVersion.absent(topic(1).id(), 1)),
                        List.of()));
    }

    /** Responds to the oldest request, and returns the producer id, epoch and record count of its batches. */
    private List<String> respond(Errors error) {
        channel.runPendingTasks();
        RequestContext request = sent.remove(0);
        List<String> batches = new ArrayList<>();
        ProduceResponseData response = new ProduceResponseData();
        for (TopicProduceData topic : ((ProduceRequestData) request.body()).topicData()) {
            var batch = ((MemoryRecords) topic.partitionData().get(0).records()).firstBatch();
            batches.add(batch.producerId() + ":" + batch.producerEpoch() + " x" + batch.countOrNull());
            response.responses()
                    .add(new TopicProduceResponse()
                            .setTopicId(topic.topicId())
                            .setPartitionResponses(List.of(new PartitionProduceResponse()
                                    .setErrorCode(error.code())
                                    .setBaseOffset(error == Errors.NONE ? 10 : -1))));
        }
        request.reply(response);
        channel.runPendingTasks();
        return batches;
    }
}
