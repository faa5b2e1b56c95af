package io.braid.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.placement.ShardImage;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestPipelineTest {
    private static final short VERSION = 9;
    private static final long HOLD_MS = 1000;

    private final MovingCluster cluster = new MovingCluster();
    private final FakeShell shell = new FakeShell();
    private final RequestPipeline<String> lane = new RequestPipeline<>(shell, HOLD_MS);
    private long nowMs;
    private Optional<KeyVersion> condition = Optional.empty();

    /** A part in flight to a broker. */
    private record Sent(ForwardedRequest<String> passage, int broker, ProduceRequestData part) {
        @Override
        public String toString() {
            List<Integer> partitions = new ArrayList<>();
            part.topicData().forEach(topic -> topic.partitionData().forEach(p -> partitions.add(p.index())));
            return passage.request + partitions + "@" + broker;
        }
    }

    private final class FakeShell implements RequestPipeline.Shell<String> {
        final List<Sent> sent = new ArrayList<>();
        final Map<String, String> responses = new TreeMap<>();
        long held;
        long room = Long.MAX_VALUE;
        boolean awaits;

        @Override
        public ClusterMap map() {
            return cluster.map();
        }

        @Override
        public void send(ForwardedRequest<String> passage, int broker, ApiMessage part) {
            sent.add(new Sent(passage, broker, (ProduceRequestData) part));
        }

        @Override
        public void respond(String request, Optional<ApiMessage> response) {
            Map<Integer, Errors> errors = new TreeMap<>();
            response.ifPresent(given -> ((ProduceResponseData) given)
                    .responses()
                    .forEach(topic -> topic.partitionResponses()
                            .forEach(p -> errors.put(p.index(), Errors.forCode(p.errorCode())))));
            assertThat(responses.put(request, errors.toString()))
                    .as("second response")
                    .isNull();
        }

        @Override
        public void awaitChange() {
            awaits = true;
        }

        @Override
        public boolean hold(long bytes) {
            if (held + bytes > room) {
                return false;
            }
            held += bytes;
            return true;
        }

        @Override
        public void release(long bytes) {
            held -= bytes;
        }

        /** Returns the parts sent since the last call. */
        List<Sent> take() {
            List<Sent> taken = List.copyOf(sent);
            sent.clear();
            return taken;
        }
    }

    private void produce(String name, boolean idempotent, int acks, int... partitions) {
        TopicProduceData topic = new TopicProduceData().setName(MovingCluster.TOPIC);
        for (int partition : partitions) {
            SimpleRecord record = new SimpleRecord(new byte[1]);
            MemoryRecords records = idempotent
                    ? MemoryRecords.withIdempotentRecords(Compression.NONE, 9L, (short) 0, 0, record)
                    : MemoryRecords.withRecords(Compression.NONE, record);
            PartitionProduceData data =
                    new PartitionProduceData().setIndex(partition).setRecords(records);
            condition.ifPresent(expected -> KeyCondition.add(data, expected));
            topic.partitionData().add(data);
        }
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) acks).setTimeoutMs(1000);
        request.topicData().add(topic);
        lane.onRequest(new ForwardedRequest<>(name, new ProduceRouting(), VERSION, request, 100, nowMs));
    }

    private void produce(String name, int... partitions) {
        produce(name, true, -1, partitions);
    }

    /** Responds with the same error for all partitions of a part. */
    private void respond(Sent sent, Errors error) {
        respond(sent, error, Optional.empty());
    }

    private void respond(Sent sent, Errors error, Optional<KeyVersion> version) {
        TopicProduceResponse topic = new TopicProduceResponse().setName(MovingCluster.TOPIC);
        sent.part()
                .topicData()
                .forEach(t -> t.partitionData()
                        .forEach(p -> topic.partitionResponses()
                                .add(new PartitionProduceResponse()
                                        .setIndex(p.index())
                                        .setErrorCode(error.code()))));
        version.ifPresent(known -> topic.partitionResponses().forEach(p -> KeyCondition.addVersion(p, known)));
        ProduceResponseData response = new ProduceResponseData();
        response.responses().add(topic);
        lane.onResponse(sent.passage(), sent.part(), Optional.of(response), nowMs);
    }

    private List<String> sent() {
        return shell.sent.stream().map(Sent::toString).toList();
    }

    @Test
    void requestIsSplitByLeaderAndResponsesAreMerged() {
        produce("a", 0, 1, 2);
        produce("b", 1);
        assertThat(sent()).containsExactly("a[0]@1", "a[1]@2", "a[2]@3", "b[1]@2");

        List<Sent> sent = shell.take();
        respond(sent.get(3), Errors.NONE);
        respond(sent.get(2), Errors.NONE);
        respond(sent.get(0), Errors.MESSAGE_TOO_LARGE);
        assertThat(shell.responses).containsOnlyKeys("b");
        respond(sent.get(1), Errors.NONE);
        assertThat(shell.responses).containsEntry("a", "{0=MESSAGE_TOO_LARGE, 1=NONE, 2=NONE}");
    }

    @Test
    void rejectedPartIsRetriedAtNewLeaderBeforeLaterRequests() {
        produce("a", 0, 1);
        List<Sent> first = shell.take();
        respond(first.get(0), Errors.NONE);
        respond(first.get(1), Errors.NOT_LEADER_OR_FOLLOWER);
        produce("b", 1);
        produce("c", 1, 2);
        assertThat(sent()).isEmpty();
        assertThat(shell.held).isEqualTo(100);

        cluster.lead(1, 3);
        lane.onChange(nowMs);
        assertThat(sent()).containsExactly("a[1]@3");
        respond(shell.take().get(0), Errors.NONE);
        assertThat(shell.responses).containsOnlyKeys("a").containsEntry("a", "{0=NONE, 1=NONE}");
        assertThat(sent()).containsExactly("b[1]@3", "c[1, 2]@3");
        assertThat(shell.held).isZero();

        shell.take().forEach(sent -> respond(sent, Errors.NONE));
        produce("d", 0);
        assertThat(sent()).containsExactly("d[0]@1");
    }

    @ParameterizedTest
    @CsvSource({
        "lost, true, INVALID_REQUEST, false, REQUEST_TIMED_OUT",
        "rejected, true, INVALID_UPDATE_VERSION, false, REQUEST_TIMED_OUT",
        "lost, true, OFFSET_NOT_AVAILABLE, false, REQUEST_TIMED_OUT",
        "lost, true, INVALID_UPDATE_VERSION, true, INVALID_UPDATE_VERSION",
        "lost, true, NONE, true, NONE",
        "unsent, true, INVALID_REQUEST, false, INVALID_REQUEST",
        "lost, false, INVALID_REQUEST, false, INVALID_REQUEST"
    })
    void retryOfAConditionalAppendDoesNotHideThatItMayBeWritten(
            String attempt, boolean conditional, Errors error, boolean hasVersion, Errors expected) {
        Optional<KeyVersion> version = Optional.of(KeyVersion.absent(MovingCluster.TOPIC_ID, 1));
        condition = version.filter(any -> conditional);
        produce("a", 1);
        Sent first = shell.take().get(0);
        switch (attempt) {
            case "lost" -> lane.onLost(first.passage(), first.part(), nowMs);
            case "unsent" -> lane.onUnsent(first.passage(), first.part(), nowMs);
            default -> respond(first, Errors.NOT_LEADER_OR_FOLLOWER);
        }
        lane.onChange(nowMs);

        respond(shell.take().get(0), error, version.filter(any -> hasVersion));

        assertThat(shell.responses).containsEntry("a", "{1=" + expected + "}");
    }

    @Test
    void outOfOrderBatchIsRetriedAfterItsPredecessor() {
        produce("a", 1);
        produce("b", 1);
        List<Sent> sent = shell.take();
        respond(sent.get(0), Errors.NOT_LEADER_OR_FOLLOWER);
        respond(sent.get(1), Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(shell.responses).isEmpty();

        lane.onChange(nowMs);
        assertThat(sent()).containsExactly("a[1]@2");
        respond(shell.take().get(0), Errors.NONE);
        assertThat(sent()).containsExactly("b[1]@2");
        respond(shell.take().get(0), Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(shell.responses)
                .as("no earlier request explains the error now")
                .containsEntry("b", "{1=OUT_OF_ORDER_SEQUENCE_NUMBER}");
    }

    @Test
    void requestWithoutLeaderIsHeldUntilTimeout() {
        cluster.lead(1, ShardImage.NO_LEADER);
        produce("a", 0, 1);
        assertThat(sent()).containsExactly("a[0]@1");
        respond(shell.take().get(0), Errors.NONE);
        assertThat(shell.awaits).isTrue();
        nowMs = HOLD_MS - 1;
        lane.onChange(nowMs);
        assertThat(shell.responses).isEmpty();
        nowMs = HOLD_MS;
        lane.onChange(nowMs);
        assertThat(shell.responses).containsEntry("a", "{0=NONE, 1=LEADER_NOT_AVAILABLE}");
        assertThat(shell.held).isZero();
    }

    @Test
    void requestIsRejectedImmediatelyWhenHoldLimitIsReached() {
        shell.room = 150;
        produce("a", 1);
        produce("b", 1);
        List<Sent> sent = shell.take();
        respond(sent.get(0), Errors.NOT_LEADER_OR_FOLLOWER);
        respond(sent.get(1), Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(shell.responses).containsOnlyKeys("b");
    }

    @ParameterizedTest
    @CsvSource({
        "true, -1, NOT_LEADER_OR_FOLLOWER, true",
        "true, 1, NOT_LEADER_OR_FOLLOWER, true",
        "false, 1, NOT_LEADER_OR_FOLLOWER, true",
        "false, -1, NOT_LEADER_OR_FOLLOWER, false", // it may have been appended, and the new leader may have it
        "false, -1, UNKNOWN_TOPIC_OR_PARTITION, true", // that broker does not know the topic yet
        "true, -1, NOT_ENOUGH_REPLICAS, false",
        "true, -1, INVALID_RECORD, false",
        "true, -1, OUT_OF_ORDER_SEQUENCE_NUMBER, false",
    })
    void batchIsRetriedOnlyIfItCannotBeDuplicated(boolean idempotent, int acks, Errors error, boolean retry) {
        produce("a", idempotent, acks, 1);
        respond(shell.take().get(0), error);
        assertThat(shell.responses).hasSize(retry ? 0 : 1);
        lane.onChange(nowMs);
        assertThat(sent()).hasSize(retry ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "false, false"})
    void onlyIdempotentBatchIsRetriedAfterLostResponse(boolean idempotent, boolean retry) {
        produce("a", idempotent, 1, 1);
        Sent sent = shell.take().get(0);
        lane.onLost(sent.passage(), sent.part(), nowMs);
        lane.onChange(nowMs);
        assertThat(sent()).hasSize(retry ? 1 : 0);
        assertThat(shell.responses).isEqualTo(retry ? Map.of() : Map.of("a", "{1=REQUEST_TIMED_OUT}"));
    }

    @Test
    void unsentBatchIsAlwaysRetried() {
        produce("a", false, -1, 1);
        Sent sent = shell.take().get(0);
        lane.onUnsent(sent.passage(), sent.part(), nowMs);
        lane.onChange(nowMs);
        assertThat(sent()).containsExactly("a[1]@2");
    }

    @Test
    void disconnectReleasesHeldRequests() {
        produce("a", 1);
        produce("b", 2);
        List<Sent> sent = shell.take();
        respond(sent.get(0), Errors.NOT_LEADER_OR_FOLLOWER);
        produce("c", 0);
        lane.onClosed();
        assertThat(shell.responses).containsOnlyKeys("a", "c");
        respond(sent.get(1), Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(shell.responses).containsOnlyKeys("a", "b", "c");
        assertThat(shell.held).isZero();
        lane.onChange(nowMs);
        assertThat(sent()).isEmpty();
    }
}
