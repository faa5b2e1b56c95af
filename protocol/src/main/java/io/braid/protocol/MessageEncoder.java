package io.braid.protocol;

import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes messages as frames that consist of pieces, without copying large records. Reused for each frame; owned by one
 * event loop.
 */
public final class MessageEncoder {
    private static final Logger log = LoggerFactory.getLogger(MessageEncoder.class);

    private final List<Object> pieces = new ArrayList<>(1);
    private long sizeBytes;
    private ByteBuf head; // the buffer of the frame being written, or null

    /**
     * Encodes a length-prefixed response into {@link #pieces}. Takes ownership of the response's records, even if it
     * throws.
     *
     * @throws RuntimeException if the message cannot be encoded in this version, which is a bug in the caller
     */
    public void encodeResponse(
            ByteBufAllocator allocator, Api api, short version, int correlationId, ApiMessage response) {
        encodeResponse(allocator, api, version, correlationId, response, bytes -> true);
    }

    /**
     * Encodes a response like the other overload, if there is room for it.
     *
     * @param room receives the size of the buffer before it is allocated
     * @return false if there is no room; the caller then still owns the response
     */
    public boolean encodeResponse(
            ByteBufAllocator allocator,
            Api api,
            short version,
            int correlationId,
            ApiMessage response,
            IntPredicate room) {
        boolean tagged = api.responseHeaderVersion(version) >= 1;
        ObjectSerializationCache cache = new ObjectSerializationCache();
        try {
            int headBytes = measure(Integer.BYTES + (tagged ? 1 : 0), response, cache, version);
            if (!room.test(headBytes)) {
                return false;
            }
            FrameWritable out = begin(allocator, headBytes);
            out.writeInt(correlationId);
            if (tagged) {
                out.writeUnsignedVarint(0);
            }
            finish(out, response, cache, version);
            return true;
        } catch (RuntimeException | Error e) {
            abort();
            discard(response, version);
            throw e;
        }
    }

    /** Encodes a length-prefixed request into {@link #pieces}, and takes ownership of its records. */
    public void encodeRequest(
            ByteBufAllocator allocator,
            Api api,
            short version,
            int correlationId,
            String clientId,
            ApiMessage request) {
        boolean tagged = api.requestHeaderVersion(version) >= 2;
        byte[] client = clientId.getBytes(StandardCharsets.UTF_8);
        int headerBytes = 3 * Short.BYTES + Integer.BYTES + client.length + (tagged ? 1 : 0);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        try {
            FrameWritable out = begin(allocator, measure(headerBytes, request, cache, version));
            out.writeShort(api.key());
            out.writeShort(version);
            out.writeInt(correlationId);
            out.writeShort((short) client.length);
            out.writeByteArray(client);
            if (tagged) {
                out.writeUnsignedVarint(0);
            }
            finish(out, request, cache, version);
        } catch (RuntimeException | Error e) {
            abort();
            discard(request, version);
            throw e;
        }
    }

    /**
     * Returns the pieces of the last frame in order: ByteBufs, {@link FetchedRecords.FileRange}s and
     * {@link FetchedRecords.WhenSent}s. The caller owns one reference to each, and must clear the list.
     */
    public List<Object> pieces() {
        return pieces;
    }

    /** Returns the size of the last frame, including its length field. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Releases the records of a message that will not be sent, even if it cannot be encoded. */
    public static void discard(ApiMessage message, short version) {
        if (message instanceof MetadataResponseData) { // has no records, and may have millions of partitions
            return;
        }
        if (message instanceof FetchResponseData fetch) {
            fetch.responses().forEach(topic -> topic.partitions().forEach(partition -> release(partition.records())));
            return;
        }
        ObjectSerializationCache cache = new ObjectSerializationCache();
        try {
            message.addSize(new FrameWritable.Sizes(), cache, version);
            message.write(new DiscardingWritable(), cache, version);
        } catch (RuntimeException e) {
            log.warn("dropped a message that cannot be encoded key={} version={}", message.apiKey(), version, e);
        }
    }

    private static void release(BaseRecords records) {
        if (records instanceof FetchedRecords fetched) {
            fetched.release();
        }
    }

    /** Sets {@link #sizeBytes}, and returns the size of the part that is copied into a buffer. */
    private int measure(int headerBytes, ApiMessage message, ObjectSerializationCache cache, short version) {
        if (!pieces.isEmpty()) {
            throw new IllegalStateException("the pieces of the previous frame were not consumed");
        }
        FrameWritable.Sizes sizes = new FrameWritable.Sizes();
        try {
            message.addSize(sizes, cache, version);
        } catch (RuntimeException e) {
            if (ErrorMessages.shorten(message)) {
                return measure(headerBytes, message, cache, version);
            }
            throw e;
        }
        int frameBytes = headerBytes + sizes.totalSize();
        if (frameBytes < 0 || sizes.totalSize() < 0) {
            throw new IllegalArgumentException("message of key " + message.apiKey() + " exceeds 2 GiB");
        }
        sizeBytes = Integer.BYTES + (long) frameBytes;
        return Integer.BYTES + headerBytes + sizes.sizeExcludingZeroCopy();
    }

    private FrameWritable begin(ByteBufAllocator allocator, int headBytes) {
        head = allocator.directBuffer(headBytes, headBytes);
        FrameWritable out = new FrameWritable(head, pieces);
        out.writeInt((int) (sizeBytes - Integer.BYTES));
        return out;
    }

    private void finish(FrameWritable out, ApiMessage message, ObjectSerializationCache cache, short version) {
        message.write(out, cache, version);
        long written = out.finish();
        head = null;
        if (written != sizeBytes) {
            throw new IllegalStateException("message of key " + message.apiKey() + " version " + version + " wrote "
                    + written + " bytes instead of " + sizeBytes);
        }
    }

    private void abort() {
        for (Object piece : pieces) {
            if (piece instanceof ByteBuf buffer) {
                buffer.release();
            } else {
                ((FetchedRecords.Part) piece).release();
            }
        }
        pieces.clear();
        if (head != null) {
            head.release();
            head = null;
        }
    }
}
