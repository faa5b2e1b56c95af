package io.braid.broker.view;

import io.braid.log.entry.EntryBatch;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.BatchWriter;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * A record of a compressed batch that is too large to decompress onto the heap. A view streams it into a separate batch with the same
 * codec. Immutable.
 *
 * @param offsetDelta identifies the record in its batch
 * @param headerCount the number of the record's own headers that the view keeps
 * @param headerBytes the size of those headers, without their count
 * @param keyAndValueBytes the size of the key and the value, including their lengths
 */
record LargeRecord(int offsetDelta, int keyAndValueBytes, int headerCount, int headerBytes) {
    /** Records above this size are streamed. Smaller ones are streamed while the budget for decompression has no room for them. */
    static final int MIN_BYTES = (int) Math.min(64 << 20, MemoryShare.DECOMPRESSION.bytes() / 16);

    /** Measures the current record, because its new length depends on the header count at its end. */
    static LargeRecord measure(RecordInput record, SourceHeaders source) throws IOException {
        int before = record.remaining();
        record.skipField();
        record.skipField();
        int keyAndValueBytes = before - record.remaining();
        int[] headerBytes = {0};
        int headerCount = transferHeaders(record, source, piece -> headerBytes[0] += piece.remaining());
        return new LargeRecord(record.offsetDelta(), keyAndValueBytes, headerCount, headerBytes[0]);
    }

    /** Reads the header count and the headers. Passes on the headers that the view keeps, and returns their number. */
    private static int transferHeaders(RecordInput record, SourceHeaders source, RecordInput.Sink out)
            throws IOException {
        byte[] keyStart = new byte[SourceHeaders.MAX_KEY_BYTES];
        byte[] length = new byte[Long.BYTES];
        int kept = 0;
        for (int left = record.readVarint(); left > 0; left--) {
            int keyBytes = record.readVarint();
            int startBytes = Math.min(keyBytes, keyStart.length);
            record.read(keyStart, startBytes);
            if (source.replaces(keyStart, 0, keyBytes)) {
                record.skipField();
                continue;
            }
            out.accept(ByteBuffer.wrap(length, 0, RecordNumbers.write(keyBytes, length, 0)));
            out.accept(ByteBuffer.wrap(keyStart, 0, startBytes));
            record.transfer(keyBytes - startBytes, out);
            int valueBytes = record.readVarint();
            out.accept(ByteBuffer.wrap(length, 0, RecordNumbers.write(valueBytes, length, 0)));
            record.transfer(Math.max(0, valueBytes), out);
            kept++;
        }
        return kept;
    }

    /** Returns a batch that contains only this record, with the source headers added. */
    ByteBuffer toBatch(ByteBuffer bytes, int at, SourceHeaders source, BufferSupplier buffers) throws IOException {

        try (RecordInput record = RecordInput.ofStored(bytes, at, buffers)) {
            boolean found = false;
            while (!found && record.next()) {
                found = record.offsetDelta() == offsetDelta;
            }
            ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
            long timestamp = record.timestamp();
            BatchHeader.write(header, 0, BatchHeader.SIZE, 0, -1, 0, timestamp, timestamp, 1);
            CompressionType codec = CompressionType.forId(BatchHeader.compression(bytes, at));
            try (BatchWriter out =
                    new BatchWriter(header, codec, BatchHeader.sizeInBytes(bytes, at), EntryBatch.MAX_BATCH_BYTES)) {
                copy(record, source, out);
                return out.finish()
                        .orElseThrow(() -> new IOException("a record of a view exceeds " + EntryBatch.MAX_BATCH_BYTES
                                + " bytes after compression"));
            }
        }
    }

    private void copy(RecordInput record, SourceHeaders source, BatchWriter out) throws IOException {
        byte[] offset = Long.toString(record.offset()).getBytes(StandardCharsets.US_ASCII);
        int allHeaders = headerCount + source.count();
        int addedBytes = source.count() == 0 ? 0 : source.size() + 1 + offset.length;
        out.startRecord(0, 0, keyAndValueBytes + RecordNumbers.size(allHeaders) + headerBytes + addedBytes);
        record.transfer(keyAndValueBytes, out);
        out.writeVarint(allHeaders);
        transferHeaders(record, source, out);
        if (addedBytes > 0) {
            out.write(source.bytes(), 0, source.size());
            out.writeVarint(offset.length);
            out.write(offset, 0, offset.length);
        }
    }
}
