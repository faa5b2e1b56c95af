package io.braid.broker.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.message.ShareExtensions;
import io.braid.protocol.records.BatchHeader;
import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.xerial.snappy.Snappy;

/**
 * One user who holds as much of a node's memory as it can. Each {@code add} method adds {@code count} units of a few hundred bytes, and
 * returns false if the budget rejects them. Owned by the test's thread.
 */
final class GreedyUser implements AutoCloseable {
    /** Has a password for both Kafka and HTTP requests. */
    private static final User USER = User.WEB;

    static final String WIDE = User.PREFIX + "wide";
    static final String IDLE = User.PREFIX + "idle";
    static final int PARTITIONS = 400_000;
    private static final int FOREVER_MS = 900_000;
    private static final SimpleRecord RECORD = new SimpleRecord(new byte[1]);

    private final FuzzedNode node;
    private final Uuid wideId;
    private final List<Closeable> held = new ArrayList<>();
    private final List<Socket> uploads = new ArrayList<>();
    private final KafkaConnection connection;
    private final InitProducerIdResponseData producer;
    private int names;
    private int transactionPartitions;

    GreedyUser(FuzzedNode node, Uuid wideId) throws IOException {
        this.node = node;
        this.wideId = wideId;
        this.connection = connect();
        InitProducerIdResponseData response;
        do {
            response = initProducer(WIDE);
        } while (isRetriable(Errors.forCode(response.errorCode())));
        this.producer = response;
    }

    /** Writes to more partitions than the state cache can hold once the other budgets are full. */
    void fillCache() throws IOException {
        MemoryRecords records = MemoryRecords.withRecords(Compression.NONE, RECORD);
        for (int from = 0; from < PARTITIONS; from += 10_000) {
            assertThat(produce(null, from, 10_000, records)).isTrue();
        }
    }

    boolean addTopics(int count) throws IOException {
        var request = new CreateTopicsRequestData().setTimeoutMs(FOREVER_MS);
        for (int i = 0; i < count; i++) {
            request.topics()
                    .add(new CreateTopicsRequestData.CreatableTopic()
                            .setName(name(230))
                            .setNumPartitions(1)
                            .setReplicationFactor((short) 1));
        }
        return accepted(
                connection.call(request, 4, new CreateTopicsResponseData()).topics().stream()
                        .map(topic -> topic.errorCode()),
                Errors.POLICY_VIOLATION);
    }

    boolean addTransactionalIds(int count) throws IOException {
        List<Short> errors = new ArrayList<>();
        for (int i = 0; i < count; i += 200) {
            errors.add(initProducer(name(10 * count)).errorCode());
        }
        return accepted(errors.stream(), Errors.POLICY_VIOLATION);
    }

    boolean addGroup(int count) throws IOException {
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(name(0))
                .setMemberId("member")
                .setRebalanceTimeoutMs(FOREVER_MS)
                .setTopicPartitions(List.of())
                .setSubscribedTopicNames(
                        Stream.generate(() -> name(100)).limit(count / 4).toList());
        return accepted(
                Stream.of(connection
                        .call(request, 1, new ConsumerGroupHeartbeatResponseData())
                        .errorCode()),
                Errors.GROUP_MAX_SIZE_REACHED);
    }

    /** Starts a queue without waiting for it. */
    void requestQueue() throws IOException {
        send(firstShareFetch(10), 1);
    }

    private ShareFetchRequestData firstShareFetch(int count) {
        var topic = new ShareFetchRequestData.FetchTopic().setTopicId(wideId);
        for (int i = 1; i <= count / 10; i++) {
            topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(PARTITIONS - i));
        }
        var request = new ShareFetchRequestData()
                .setGroupId(name(0))
                .setMemberId("member")
                .setShareSessionEpoch(ShareExtensions.SESSIONLESS_EPOCH)
                .setMaxRecords(count)
                .setMaxBytes(1 << 20);
        request.topics().add(topic);
        return request;
    }

    /** Starts queues on partitions that have records. */
    boolean addQueues(int count) throws IOException {
        var response = connection.call(firstShareFetch(count), 1, new ShareFetchResponseData());
        Stream<Short> errors = response.responses().stream()
                .flatMap(one -> one.partitions().stream())
                .map(partition -> partition.errorCode());
        return response.errorCode() != Errors.SHARE_SESSION_LIMIT_REACHED.code()
                && accepted(Stream.concat(Stream.of(response.errorCode()), errors), Errors.POLICY_VIOLATION);
    }

    boolean addOpenTransactions(int count) throws IOException {
        transactionPartitions += count;
        return produce(
                WIDE,
                transactionPartitions - count,
                count,
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producer.producerId(), producer.producerEpoch(), 0, RECORD));
    }

    /** Opens a session that is too small to be packed. */
    boolean addFetchSession(int count) throws IOException {
        return connect()
                        .call(fetch(count).setSessionEpoch(0), 12, new FetchResponseData())
                        .sessionId()
                != 0;
    }

    boolean addClientMetrics(int count) throws IOException {
        KafkaConnection client = connect();
        var subscription =
                client.call(new GetTelemetrySubscriptionsRequestData(), 0, new GetTelemetrySubscriptionsResponseData());
        MetricsData.Builder data = MetricsData.newBuilder();
        var scope = data.addResourceMetricsBuilder().addScopeMetricsBuilder();
        for (int i = 0; i < count; i++) {
            scope.addMetricsBuilder()
                    .setName(name(100))
                    .getGaugeBuilder()
                    .addDataPointsBuilder()
                    .setAsDouble(1);
        }
        var push = new PushTelemetryRequestData()
                .setClientInstanceId(subscription.clientInstanceId())
                .setSubscriptionId(subscription.subscriptionId())
                .setMetrics(ByteBuffer.wrap(data.build().toByteArray()));
        return accepted(
                Stream.of(client.call(push, 0, new PushTelemetryResponseData()).errorCode()),
                Errors.THROTTLING_QUOTA_EXCEEDED);
    }

    /** Sends all but the last byte of an HTTP body. The node charges a body as it arrives, so it can reject an earlier one late. */
    boolean addUpload(int count) throws IOException {
        Socket socket = FuzzedNode.connect(node.httpPort());
        held.add(socket);
        uploads.add(socket);
        byte[] body = " ".repeat(400 * count).getBytes(UTF_8);
        String login = Base64.getEncoder().encodeToString((USER.login() + ":" + User.PASSWORD).getBytes(UTF_8));
        String head = "POST /v1/topics/" + WIDE + "/records HTTP/1.1\r\nHost: localhost\r\nAuthorization: Basic "
                + login + "\r\nContent-Type: application/json\r\nExpect: 100-continue\r\nContent-Length: "
                + (body.length + 1);
        socket.getOutputStream().write((head + "\r\n\r\n").getBytes(UTF_8));
        if (!isContinued(socket)) {
            return false;
        }
        socket.getOutputStream().write(body);
        for (Socket upload : uploads) {
            if (upload.getInputStream().available() > 0) {
                return isContinued(upload);
            }
        }
        return true;
    }

    private static boolean isContinued(Socket upload) throws IOException {
        String interim = "HTTP/1.1 100 Continue\r\n\r\n";
        String response = new String(upload.getInputStream().readNBytes(interim.length()), UTF_8);
        assertThat(response).containsPattern("^HTTP/1.1 (100|429|503)");
        return response.equals(interim);
    }

    /** Sends long polls and listings that exceed the budgets for requests and responses, and never reads a response. */
    void holdRequestsAndResponses() throws IOException {
        for (int i = 0; i < 3; i++) {
            send(new MetadataRequestData().setTopics(null), 12);
        }
        for (int i = 0; i < 40; i++) {
            send(fetch(5_000).setMinBytes(1).setMaxWaitMs(FOREVER_MS), 12);
        }
    }

    /** Writes a batch whose single snappy block needs most of the memory for decompression. */
    boolean produceLargeBlock() throws IOException {
        ByteBuffer plain = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[16 << 20]))
                .buffer();
        byte[] block = Snappy.compress(Utils.toArray(plain.duplicate().position(BatchHeader.SIZE)));
        ByteBuffer batch = ByteBuffer.allocate(BatchHeader.SIZE + block.length)
                .put(plain.limit(BatchHeader.SIZE))
                .put(block)
                .flip();
        int attributesAt = DefaultRecordBatch.CRC_OFFSET + Integer.BYTES;
        batch.putInt(Long.BYTES, batch.limit() - Long.BYTES - Integer.BYTES)
                .putShort(attributesAt, CompressionType.SNAPPY.id);
        CRC32C crc = new CRC32C();
        crc.update(batch.duplicate().position(attributesAt));
        batch.putInt(DefaultRecordBatch.CRC_OFFSET, (int) crc.getValue());
        return produce(null, PARTITIONS / 2, 1, MemoryRecords.readableRecords(batch));
    }

    private void send(ApiMessage request, int version) throws IOException {
        connect()
                .send(
                        request.apiKey(),
                        (short) version,
                        Utils.toArray(MessageUtil.toByteBufferAccessor(request, (short) version)
                                .buffer()));
    }

    private static FetchRequestData fetch(int partitions) {
        return new FetchRequestData()
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(IDLE)
                        .setPartitions(IntStream.range(0, partitions)
                                .mapToObj(i -> new FetchRequestData.FetchPartition()
                                        .setPartition(i)
                                        .setPartitionMaxBytes(1))
                                .toList())));
    }

    private InitProducerIdResponseData initProducer(String transactionalId) throws IOException {
        return connection.call(
                new InitProducerIdRequestData()
                        .setTransactionalId(transactionalId)
                        .setTransactionTimeoutMs(FOREVER_MS),
                4,
                new InitProducerIdResponseData());
    }

    private boolean produce(String transactionalId, int from, int count, MemoryRecords records) throws IOException {
        var request = new ProduceRequestData()
                .setTransactionalId(transactionalId)
                .setAcks((short) -1)
                .setTimeoutMs(FOREVER_MS);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(WIDE)
                        .setPartitionData(IntStream.range(from, from + count)
                                .mapToObj(i -> new ProduceRequestData.PartitionProduceData()
                                        .setIndex(i)
                                        .setRecords(records))
                                .toList()));
        return accepted(
                connection.call(request, 12, new ProduceResponseData()).responses().stream()
                        .flatMap(topic -> topic.partitionResponses().stream())
                        .map(partition -> partition.errorCode()),
                Errors.POLICY_VIOLATION);
    }

    /** Returns false if the budget's error is among the codes. Fails on any other permanent error. */
    private static boolean accepted(Stream<Short> codes, Errors full) {
        List<Errors> errors = codes.map(Errors::forCode).distinct().toList();
        assertThat(errors).allMatch(error -> error == Errors.NONE || error == full || isRetriable(error));
        return !errors.contains(full);
    }

    private static boolean isRetriable(Errors error) {
        return error.exception() instanceof RetriableException;
    }

    private String name(int padding) {
        return User.PREFIX + names++ + "x".repeat(padding);
    }

    private KafkaConnection connect() throws IOException {
        KafkaConnection opened = new KafkaConnection(node.kafkaPort(0));
        held.add(opened::close);
        opened.authenticate(USER);
        return opened;
    }

    @Override
    public void close() throws IOException {
        for (Closeable one : held) {
            one.close();
        }
    }
}
