package io.braid.protocol.records;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/**
 * The records of one partition in a fetch response: complete batches as a list of parts, each in memory or in a file
 * range.
 *
 * <p>The creator owns one reference to each part. Replying with a response that contains the records transfers
 * ownership to the network layer, which releases the parts once they are sent or the connection closes. Owned by one
 * thread at a time.
 */
public final class FetchedRecords implements BaseRecords {
    public static final FetchedRecords EMPTY = new FetchedRecords(List.of());

    private final List<Part> parts;
    private final int sizeBytes;
    private boolean released;

    private FetchedRecords(List<Part> parts) {
        int size = 0;
        for (Part part : parts) {
            size = Math.addExact(size, part.size());
        }
        this.parts = parts;
        this.sizeBytes = size;
    }

    /** Takes ownership of the parts. */
    public static FetchedRecords of(List<Part> parts) {
        return parts.isEmpty() ? EMPTY : new FetchedRecords(List.copyOf(parts));
    }

    /** One part of the records. */
    public interface Part {
        /** Returns the length in bytes. */
        int size();

        /** Releases the part's reference. */
        void release();
    }

    /** A part in memory: the readable bytes of the buffer, which must no longer change. */
    public record Bytes(ByteBuf buffer) implements Part {
        @Override
        public int size() {
            return buffer.readableBytes();
        }

        @Override
        public void release() {
            buffer.release();
        }
    }

    /** A part in a file, which is sent without being copied to user space. It holds one reference to its source. */
    public record FileRange(FileSource source, long position, int length) implements Part {
        public FileRange {
            Objects.requireNonNull(source, "source");
            if (position < 0 || length < 0) {
                throw new IllegalArgumentException("invalid file range of " + length + " bytes at " + position);
            }
        }

        @Override
        public int size() {
            return length;
        }

        @Override
        public void release() {
            source.release();
        }
    }

    /**
     * An empty part whose action runs once all preceding parts have been written or dropped. Used to track unsent
     * bytes.
     *
     * @param action must be fast; runs on the connection's event loop, or on the thread that drops the records
     */
    public record WhenSent(Runnable action) implements Part {
        @Override
        public int size() {
            return 0;
        }

        @Override
        public void release() {
            action.run();
        }
    }

    /** Returns these records followed by an action, and transfers ownership to the result. */
    public FetchedRecords andThen(Runnable action) {
        if (!takeOver()) {
            throw new IllegalStateException("the records are empty, or were already sent or released");
        }
        List<Part> more = new ArrayList<>(parts.size() + 1);
        more.addAll(parts);
        more.add(new WhenSent(action));
        return new FetchedRecords(more);
    }

    /** Returns the size of the parts that are not file ranges. */
    public long bytesInMemory() {
        long bytes = 0;
        for (Part part : parts) {
            bytes += part instanceof Bytes ? part.size() : 0;
        }
        return bytes;
    }

    public List<Part> parts() {
        return parts;
    }

    @Override
    public int sizeInBytes() {
        return sizeBytes;
    }

    /** Releases all parts of a response that is dropped before it reaches the network. Further calls have no effect. */
    public void release() {
        if (takeOver()) {
            parts.forEach(Part::release);
        }
    }

    /**
     * Transfers ownership of the parts to the caller. Returns false if there are none, or if they were already
     * transferred or released.
     */
    public boolean takeOver() {
        boolean mine = !released && !parts.isEmpty();
        released = released || mine;
        return mine;
    }

    /** Always throws, because Braid does not use Kafka's transport. */
    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        throw new UnsupportedOperationException("fetched records are sent by the protocol module's own transport");
    }

    @Override
    public String toString() {
        return "FetchedRecords(" + parts.size() + " parts, " + sizeBytes + " bytes)";
    }
}
