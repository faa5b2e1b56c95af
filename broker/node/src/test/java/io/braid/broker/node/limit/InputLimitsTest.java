package io.braid.broker.node.limit;

import static io.braid.broker.node.Limit.Kind.INPUT;
import static io.braid.broker.node.Waits.awaitLong;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.Limit;
import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.RawConnection;
import io.braid.broker.pattern.ClientPattern;
import io.braid.broker.produce.BatchRules;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.BatchWriter;
import io.braid.protocol.records.Decompression;
import io.braid.protocol.records.RecordInput;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Exceeds the limits on requests, record batches and patterns, on a node with a heap of 256 MiB. */
@Timeout(300)
class InputLimitsTest {
    private static final int MAX_REQUEST_BYTES = 4 << 20;
    private static final int LARGER_THAN_THE_HEAP = 257 << 20;
    private static final byte[] ZEROS = new byte[64 << 10];

    @TempDir
    static Path data;

    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        node = NodeProcess.startWithHeap(
                "256m",
                data,
                "socket.request.max.bytes",
                Integer.toString(MAX_REQUEST_BYTES),
                "log.cleaner.backoff.ms",
                "100",
                "shards.per.pool",
                "1");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.port()))) {
            admin.createTopics(List.of(
                            topic("plain", Map.of()),
                            topic("large.keys", Map.of()),
                            topic("narrow", Map.of("max.decompressed.message.bytes", "1000")),
                            topic("wide", Map.of("max.message.bytes", Integer.toString(MAX_REQUEST_BYTES))),
                            topic(
                                    "compacted",
                                    Map.of(
                                            "cleanup.policy",
                                            "compact",
                                            "max.compaction.lag.ms",
                                            "1",
                                            "segment.ms",
                                            "1"))))
                    .all()
                    .get();
            admin.createTopics(List.of(new NewTopic("view", -1, (short) -1).configs(Map.of("view.of", "large."))))
                    .all()
                    .get();
        }
    }

    private static NewTopic topic(String name, Map<String, String> configs) {
        return new NewTopic(name, 1, (short) 1).configs(configs);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void nodeStillServesANormalClient() throws Exception {
        assertThat(produce("plain", batch(CompressionType.ZSTD, 10)).errorCode())
                .isZero();
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Size of a Kafka request",
            setting = "socket.request.max.bytes",
            error = "The connection is closed")
    void requestAboveTheLimitClosesItsConnection() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            new DataOutputStream(socket.getOutputStream())
                    .write(ByteBuffer.allocate(Integer.BYTES)
                            .putInt(MAX_REQUEST_BYTES + 1)
                            .array());

            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Size of a record batch (`max.message.bytes` for one topic)",
            setting = "message.max.bytes",
            error = "`MESSAGE_TOO_LARGE`")
    void batchAboveTheLimitIsRejected() throws Exception {
        assertRejected(
                produce("plain", batch(CompressionType.NONE, 2 << 20)),
                Errors.MESSAGE_TOO_LARGE,
                "max.message.bytes=1048588");
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Decompressed size of a batch (a topic can limit each record with `max.decompressed.message.bytes`)",
            value = BatchRules.MAX_DECOMPRESSED_BYTES,
            unit = "bytes",
            error = "`INVALID_RECORD`")
    void batchThatDecompressesToTooMuchIsRejected() throws Exception {
        assertRejected(
                produce("plain", batch(CompressionType.ZSTD, (int) BatchRules.MAX_DECOMPRESSED_BYTES)),
                Errors.INVALID_RECORD,
                "more than " + BatchRules.MAX_DECOMPRESSED_BYTES);
        assertRejected(
                produce("narrow", batch(CompressionType.LZ4, 1001)),
                Errors.INVALID_RECORD,
                "max.decompressed.message.bytes=1000");
        assertThat(produce("narrow", batch(CompressionType.LZ4, 900)).errorCode())
                .isZero();
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Memory for a batch's zstd window or snappy block; concurrent decompressions share it",
            value = MemoryShare.DECOMPRESSION_PERCENT,
            unit = "% of the heap",
            error = "`INVALID_RECORD`")
    void batchWhoseCodecNeedsTooMuchMemoryIsRejected() throws Exception {
        ByteBuffer snappy = ByteBuffer.allocate(2 << 20);
        ByteUtils.writeUnsignedVarint(40 << 20, snappy);

        assertRejected(
                produce("wide", withPayload(CompressionType.SNAPPY, snappy.array())),
                Errors.INVALID_RECORD,
                "10% of the heap");
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Consecutive empty members in a gzip batch",
            value = Decompression.MAX_EMPTY_GZIP_MEMBERS,
            unit = "members",
            error = "`INVALID_RECORD`")
    void emptyGzipMembersDoNotOverflowTheStack() throws Exception {
        ByteArrayOutputStream member = new ByteArrayOutputStream();
        new GZIPOutputStream(member).close();
        ByteArrayOutputStream members = new ByteArrayOutputStream();
        for (int i = 0; i < 50_000; i++) {
            member.writeTo(members);
        }

        assertRejected(
                produce("plain", withPayload(CompressionType.GZIP, members.toByteArray())),
                Errors.INVALID_RECORD,
                "empty members");
    }

    @Test
    void viewsAndTheCleanerStreamAKeyThatIsLargerThanTheHeap() throws Exception {
        ByteBuffer batch = batch(CompressionType.ZSTD, LARGER_THAN_THE_HEAP, 1, 1);
        assertThat(produce("large.keys", batch).errorCode()).isZero();
        assertThat(produce("compacted", batch).errorCode()).isZero();

        assertThat(fetch("view"))
                .singleElement()
                .asString()
                .endsWith(" key=" + LARGER_THAN_THE_HEAP + " braid.topic=large.keys braid.partition=0 braid.offset=0");

        // The last record supersedes the second, so the cleaner must rewrite the batch with the large key.
        awaitLong("the batch is compacted")
                .pollInterval(Duration.ofMillis(50))
                .until(() -> BatchHeader.count(fetchFirstBatch("compacted"), 0) != 3);
        assertThat(fetch("compacted")).containsExactly("0 key=" + LARGER_THAN_THE_HEAP, "2 key=1");
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Length of a regular expression",
            value = ClientPattern.MAX_LENGTH,
            unit = "characters",
            error = "`INVALID_REGULAR_EXPRESSION`")
    @Limit(
            kind = INPUT,
            of = "Compiled size of a regular expression, with repetitions expanded",
            value = ClientPattern.MAX_INSTRUCTIONS,
            unit = "instructions",
            error = "`INVALID_REGULAR_EXPRESSION`")
    @Limit(
            kind = INPUT,
            of = "Alternatives, optional parts and group boundaries in a regular expression, with repetitions expanded",
            value = ClientPattern.MAX_BRANCHES,
            unit = "branches",
            error = "`INVALID_REGULAR_EXPRESSION`")
    void patternAboveALimitIsRejected() throws Exception {
        assertPatternRejected("a".repeat(ClientPattern.MAX_LENGTH + 1), "the limit is " + ClientPattern.MAX_LENGTH);
        assertPatternRejected("\\Q[\\E((a{1000}){1000}){1000}", ClientPattern.MAX_INSTRUCTIONS + " instructions");
        assertPatternRejected("(a?){1000}", ClientPattern.MAX_BRANCHES + " branches");
    }

    private static void assertPatternRejected(String regex, String reason) throws IOException {
        try (RawConnection client = new RawConnection(node.port())) {
            ListTransactionsResponseData listed = client.call(
                    ApiKeys.LIST_TRANSACTIONS, 2, new ListTransactionsRequestData().setTransactionalIdPattern(regex));
            assertThat(Errors.forCode(listed.errorCode())).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);

            ConsumerGroupHeartbeatRequestData join = new ConsumerGroupHeartbeatRequestData()
                    .setGroupId("group")
                    .setMemberId("member")
                    .setRebalanceTimeoutMs(1000)
                    .setTopicPartitions(List.of())
                    .setSubscribedTopicRegex(regex);
            ConsumerGroupHeartbeatResponseData joined = awaitLong("the coordinator is available")
                    .until(
                            () -> {
                                client.call(
                                        ApiKeys.FIND_COORDINATOR, 3, new FindCoordinatorRequestData().setKey("group"));
                                return client.<ConsumerGroupHeartbeatResponseData>call(
                                        ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, join);
                            },
                            response -> !isRetriable(response.errorCode()));
            assertThat(Errors.forCode(joined.errorCode())).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
            assertThat(joined.errorMessage()).contains(reason);
        }
    }

    private static boolean isRetriable(short error) {
        return Errors.forCode(error).exception() instanceof RetriableException;
    }

    private static void assertRejected(PartitionProduceResponse response, Errors error, String reason) {
        assertThat(Errors.forCode(response.errorCode())).isEqualTo(error);
        assertThat(response.errorMessage()).contains(reason);
    }

    private static ByteBuffer header(int count) {
        ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
        long nowMs = System.currentTimeMillis();
        BatchHeader.write(header, 0, BatchHeader.SIZE, 0, 0, count - 1, nowMs, nowMs, count);
        return header;
    }

    /** Builds a batch of records whose keys are zeros of the given sizes, and whose values are empty. */
    private static ByteBuffer batch(CompressionType codec, int... keySizes) throws IOException {
        try (BatchWriter out = new BatchWriter(header(keySizes.length), codec, 1024, MAX_REQUEST_BYTES)) {
            for (int i = 0; i < keySizes.length; i++) {
                out.startRecord(0, i, ByteUtils.sizeOfVarint(keySizes[i]) + keySizes[i] + 2);
                out.writeVarint(keySizes[i]);
                for (int left = keySizes[i]; left > 0; left -= ZEROS.length) {
                    out.write(ZEROS, 0, Math.min(left, ZEROS.length));
                }
                out.writeVarint(0);
                out.writeVarint(0);
            }
            return out.finish().orElseThrow();
        }
    }

    private static ByteBuffer withPayload(CompressionType codec, byte[] payload) {
        ByteBuffer batch = ByteBuffer.allocate(BatchHeader.SIZE + payload.length)
                .put(header(1))
                .put(payload)
                .flip();
        BatchHeader.setCompression(batch, 0, codec.id, batch.limit());
        return batch;
    }

    private static PartitionProduceResponse produce(String topic, ByteBuffer batch) throws IOException {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setRecords(MemoryRecords.readableRecords(batch)))));
        try (RawConnection client = new RawConnection(node.port())) {
            return awaitLong("the partition has a leader")
                    .until(
                            () -> {
                                ProduceResponseData response = client.call(ApiKeys.PRODUCE, 11, request);
                                return response.responses()
                                        .iterator()
                                        .next()
                                        .partitionResponses()
                                        .get(0);
                            },
                            result -> !isRetriable(result.errorCode()));
        }
    }

    private static ByteBuffer fetchFirstBatch(String topic) throws IOException {
        FetchRequestData request = new FetchRequestData()
                .setMinBytes(1)
                .setMaxWaitMs(1000)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(1 << 20)))));
        try (RawConnection client = new RawConnection(node.port())) {
            MemoryRecords records = (MemoryRecords) awaitLong("a batch of " + topic + " is fetched")
                    .until(
                            () -> {
                                FetchResponseData response = client.call(ApiKeys.FETCH, 12, request);
                                FetchResponseData.PartitionData partition =
                                        response.responses().get(0).partitions().get(0);
                                assertThat(Errors.forCode(partition.errorCode()))
                                        .isIn(
                                                Errors.NONE,
                                                Errors.NOT_LEADER_OR_FOLLOWER,
                                                Errors.UNKNOWN_TOPIC_OR_PARTITION);
                                return partition.records();
                            },
                            fetched -> fetched instanceof MemoryRecords && fetched.sizeInBytes() > 0);
            records.batchIterator().next().ensureValid();
            return records.buffer().slice();
        }
    }

    /** Describes each record of the first batch of a topic by its offset, key size and headers. */
    private static List<String> fetch(String topic) throws IOException {
        List<String> records = new ArrayList<>();
        try (RecordInput record = RecordInput.ofStored(fetchFirstBatch(topic), 0, BufferSupplier.NO_CACHING)) {
            while (record.next()) {
                StringBuilder text = new StringBuilder(record.offset() + " key=" + record.skipField());
                record.skipField();
                for (int headers = record.readVarint(); headers > 0; headers--) {
                    text.append(' ').append(string(record)).append('=').append(string(record));
                }
                assertThat(record.remaining()).isZero();
                records.add(text.toString());
            }
        }
        return records;
    }

    private static String string(RecordInput record) throws IOException {
        byte[] bytes = new byte[record.readVarint()];
        record.read(bytes, bytes.length);
        return new String(bytes, UTF_8);
    }
}
