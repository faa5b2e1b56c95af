package io.braid.perf.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.perf.wire.PlainFrames;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Serves one connection of the {@link LimitServer}. Supports only the requests and versions of the generator. */
final class LimitConnection implements Runnable {
    private static final byte NO_TAGS = 0;
    private static final byte NULL_ARRAY = 0;
    /** The size of a partition in a Fetch response, without its records and their length. */
    private static final int FETCH_PARTITION_BYTES = 36;

    private final SocketChannel socket;
    private final PlainFrames frames;
    private final List<LimitLog> logs;
    private final ByteBuffer out = ByteBuffer.allocateDirect(1 << 20);

    LimitConnection(SocketChannel socket, List<LimitLog> logs) throws IOException {
        this.socket = socket;
        this.logs = logs;
        frames = new PlainFrames(socket);
    }

    @Override
    public void run() {
        try (frames) {
            while (true) {
                handle(frames.receive());
            }
        } catch (EOFException e) {
            // The generator has finished.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void handle(ByteBuffer request) throws IOException {
        RequestHeader header = RequestHeader.parse(request);
        short version = header.apiVersion();
        out.clear().putInt(0).putInt(header.correlationId()).put(NO_TAGS);
        switch (header.apiKey()) {
            case PRODUCE -> respond(produce(EncodedProduce.parse(request)), version);
            case FETCH ->
                fetch(new FetchRequestData(new ByteBufferAccessor(request), version)
                        .topics()
                        .get(0));
            case LIST_OFFSETS ->
                respond(endOffsets(new ListOffsetsRequestData(new ByteBufferAccessor(request), version)), version);
            case INIT_PRODUCER_ID -> respond(new InitProducerIdResponseData().setProducerId(0), version);
            default -> throw new IOException("the minimal server does not support " + header.apiKey());
        }
    }

    private ApiMessage produce(TopicProduceData topic) throws IOException {
        TopicProduceResponse result = new TopicProduceResponse().setName(topic.name());
        for (PartitionProduceData partition : topic.partitionData()) {
            long offset = logs.get(partition.index()).append(((MemoryRecords) partition.records()).buffer());
            result.partitionResponses()
                    .add(new PartitionProduceResponse()
                            .setIndex(partition.index())
                            .setBaseOffset(offset));
        }
        ProduceResponseData response = new ProduceResponseData();
        response.responses().add(result);
        return response;
    }

    private ApiMessage endOffsets(ListOffsetsRequestData request) {
        ListOffsetsTopic topic = request.topics().get(0);
        List<ListOffsetsPartitionResponse> ends = topic.partitions().stream()
                .map(partition -> new ListOffsetsPartitionResponse()
                        .setPartitionIndex(partition.partitionIndex())
                        .setOffset(logs.get(partition.partitionIndex()).endOffset()))
                .toList();
        return new ListOffsetsResponseData()
                .setTopics(List.of(
                        new ListOffsetsTopicResponse().setName(topic.name()).setPartitions(ends)));
    }

    private void respond(ApiMessage response, short version) throws IOException {
        ObjectSerializationCache sizes = new ObjectSerializationCache();
        setFrameSize(response.size(sizes, version));
        response.write(new ByteBufferAccessor(out), sizes, version);
        flush();
    }

    /** Encodes the response field by field, so that the records can go from the files to the socket. */
    private void fetch(FetchTopic topic) throws IOException {
        List<LimitLog.Range> ranges = new ArrayList<>();
        int remaining = 2; // The tagged fields of the topic and of the response.
        for (FetchPartition partition : topic.partitions()) {
            LimitLog.Range range =
                    logs.get(partition.partition()).find(partition.fetchOffset(), partition.partitionMaxBytes());
            ranges.add(range);
            remaining += FETCH_PARTITION_BYTES + ByteUtils.sizeOfUnsignedVarint(range.bytes() + 1) + range.bytes();
        }
        byte[] name = topic.topic().getBytes(UTF_8);
        out.putInt(0).putShort(Errors.NONE.code()).putInt(0); // Throttle time, error and session id.
        putLength(1);
        putLength(name.length);
        out.put(name);
        putLength(ranges.size());
        setFrameSize(remaining);
        for (int i = 0; i < ranges.size(); i++) {
            int partition = topic.partitions().get(i).partition();
            LimitLog log = logs.get(partition);
            out.putInt(partition).putShort(Errors.NONE.code());
            // High watermark, last stable offset, log start offset, aborted transactions and preferred replica.
            out.putLong(log.endOffset())
                    .putLong(log.endOffset())
                    .putLong(0)
                    .put(NULL_ARRAY)
                    .putInt(-1);
            putLength(ranges.get(i).bytes());
            flush();
            log.transfer(ranges.get(i), socket);
            out.put(NO_TAGS);
        }
        out.put(NO_TAGS).put(NO_TAGS);
        flush();
    }

    private void putLength(int length) {
        ByteUtils.writeUnsignedVarint(length + 1, out);
    }

    private void setFrameSize(int remainingBytes) {
        out.putInt(0, out.position() - Integer.BYTES + remainingBytes);
    }

    private void flush() throws IOException {
        frames.send(out.flip());
        out.clear();
    }
}
