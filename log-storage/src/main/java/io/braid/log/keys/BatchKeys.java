package io.braid.log.keys;

import io.braid.log.state.WouldBlockException;
import io.braid.protocol.keys.KeyTerms;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Adds the records of stored batches to a {@link KeyTail}. It needs constant memory for records of any size. Owned by one thread. */
final class BatchKeys implements AutoCloseable {
    /** A call reads this many records even if the tail is full, so a batch that has only one LSN is never split. */
    private static final int MIN_RECORDS = 1 << 16;

    /** A call adds one entry for all headers of a record, and omits long keys, once it has added this much. For headers, the number of entries counts too. */
    private static final int MAX_REFERENCES_BYTES = 16 << 20;

    private static final int MAX_HEADERS_ROWS = TailOrder.MAX_ROWS - 3 * MIN_RECORDS;

    /** A call stops copying records once it has added this much to a full tail. */
    private static final int MAX_EXCESS_BYTES = 4 << 20;

    /** Records up to this size are always copied. */
    private static final int SMALL_BYTES = 2 << 10;

    /** Records up to this size are copied if their batch has at least {@link #SHARED_BATCH} records. */
    private static final int MAX_COPY_BYTES = 32 << 10;

    private static final int SHARED_BATCH = 8;

    /** The largest decompressed batch that a caller reads without blocking. */
    private static final int MAX_INLINE_BYTES = 64 << 10;

    private static final List<byte[]> ANY_TERM = List.of(new byte[0]);

    private final KeyHash hash;
    private final Decompressor decompressor;
    private final boolean mayBlock;
    private final KeyTail tail;
    private final long tailLimit;
    private final BufferSupplier buffers = BufferSupplier.create();

    private final Bytes entry = new Bytes();

    /** The current key, unless it exceeds {@link #MAX_COPY_BYTES}. */
    private byte[] key = new byte[Names.MAX_KEY_BYTES];

    private ByteBuffer decompressed = ByteBuffer.allocate(0);

    BatchKeys(KeyHash hash, Decompressor decompressor, KeyTail tail, long tailLimit, boolean mayBlock) {
        this.decompressor = decompressor;
        this.mayBlock = mayBlock;
        this.hash = hash;
        this.tail = tail;
        this.tailLimit = tailLimit;
    }

    boolean isFull() {
        return tail.usedBytes() >= tailLimit;
    }

    /**
     * Adds the records of a batch from an offset on. A failure adds none.
     *
     * @return the offset to continue from, which is inside the batch if it has too many records
     * @throws IOException if the records are malformed, or their codec needs too much memory
     */
    long add(Uuid topic, Coverage parts, int partition, ByteBuffer batch, int at, long fromOffset) throws IOException {
        if (BatchHeader.isControl(batch, at)) {
            return BatchHeader.lastOffset(batch, at) + 1;
        }
        int before = tail.size();
        try (RecordInput record = open(batch, at)) {
            long maxBytes = Math.max(tailLimit, tail.usedBytes() + MAX_EXCESS_BYTES);
            int maxCopyBytes = BatchHeader.count(batch, at) >= SHARED_BATCH ? MAX_COPY_BYTES : SMALL_BYTES;
            int number = tail.number(topic);

            long referencesEnd = tail.usedBytes() + MAX_REFERENCES_BYTES;
            List<ByteBuffer> names = encodedNames(parts);
            for (int added = 0; record.next(); ) {
                int keyBytes = record.readVarint();
                if ((keyBytes < 0 && names.isEmpty()) || record.offset() < fromOffset) {
                    continue;
                }
                if (added++ >= MIN_RECORDS && isFull()) {
                    return record.offset();
                }
                long hashed = keyBytes < 0 ? 0 : readName(record, keyBytes);
                int nameBytes = entry.position;
                boolean addsKey = keyBytes >= 0 && parts.keys();
                boolean copies = addsKey
                        && keyBytes <= Names.MAX_KEY_BYTES
                        && record.remaining() <= maxCopyBytes
                        && tail.usedBytes() < maxBytes;
                if (copies) {
                    RecordCopy.write(batch, at, record, entry);
                } else if (KeyTerms.isLong(keyBytes) && tail.usedBytes() < referencesEnd) {
                    KeyReference.write(key, keyBytes, MAX_COPY_BYTES, entry);
                }
                if (addsKey) {
                    tail.add(number, Tags.tag(hashed, partition), record.offset(), entry, nameBytes);
                }
                if (!names.isEmpty()) {
                    Optional<List<byte[]>> terms = (copies ? copiedHeaders(nameBytes) : readHeaders(record))
                            .flatMap(headers -> HeaderTerms.of(headers, names))
                            .filter(found -> found.isEmpty()
                                    || (tail.usedBytes() < referencesEnd && tail.size() < MAX_HEADERS_ROWS));
                    for (byte[] term : terms.orElse(ANY_TERM)) {
                        entry.position = 0;
                        entry.put(terms.isPresent() ? Names.HEADERS : Names.ANY_HEADER)
                                .put(term, 0, term.length);
                        KeyReference.write(key, keyBytes, Names.MAX_KEY_BYTES, entry);
                        tail.add(
                                number,
                                Tags.tag(hash.of(term, 0, term.length), partition),
                                record.offset(),
                                entry,
                                1 + term.length);
                    }
                }
            }
            return BatchHeader.lastOffset(batch, at) + 1;
        } catch (WouldBlockException e) {
            throw e;
        } catch (IOException | IndexOutOfBoundsException | IllegalArgumentException | KafkaException e) {
            tail.truncate(before);
            throw new IOException(
                    "the batch at offset " + BatchHeader.baseOffset(batch, at) + " of partition " + partition
                            + " is unreadable: " + e.getMessage(),
                    e);
        }
    }

    private static List<ByteBuffer> encodedNames(Coverage parts) {
        return parts.headers().isEmpty()
                ? List.of()
                : parts.headers().stream().map(StandardCharsets.UTF_8::encode).toList();
    }

    /** Returns the headers of the entry's copy, or empty if the record was malformed. */
    private Optional<ByteBuffer> copiedHeaders(int nameBytes) {
        return entry.position == nameBytes
                ? Optional.empty()
                : Optional.of(new RecordCopy(entry.array, nameBytes, entry.position - nameBytes, false).headers());
    }

    /** Returns the headers of a record whose key has been read, or empty if they are too large. */
    private static Optional<ByteBuffer> readHeaders(RecordInput record) throws IOException {
        record.skipField();
        return record.remaining() > HeaderTerms.MAX_BYTES
                ? Optional.empty()
                : Optional.of(ByteBuffer.wrap(record.readBytes(record.remaining())));
    }

    private RecordInput open(ByteBuffer batch, int at) throws IOException {
        CompressionType codec = CompressionType.forId(BatchHeader.compression(batch, at));
        if (codec == CompressionType.NONE) {
            return RecordInput.ofStored(batch, at, buffers);
        }
        ByteBuffer data = batch.slice(at + BatchHeader.SIZE, BatchHeader.sizeInBytes(batch, at) - BatchHeader.SIZE);
        boolean done = decompressor.decompress(codec, data, mayBlock ? Integer.MAX_VALUE : MAX_INLINE_BYTES, plain -> {
            if (decompressed.capacity() < plain.remaining()) {
                decompressed = ByteBuffer.allocate(plain.remaining() + plain.remaining() / 4);
            }
            decompressed.clear().put(plain).flip();
        });
        if (!done && !mayBlock) {
            throw new WouldBlockException();
        }
        return done ? RecordInput.ofDecompressed(batch, at, decompressed) : RecordInput.ofStored(batch, at, buffers);
    }

    /** Starts the entry with the space and the term of the key, and returns the term's hash. */
    private long readName(RecordInput record, int keyBytes) throws IOException {
        entry.position = 0;
        entry.put(Names.KEYS);
        if (KeyTerms.isLong(keyBytes)) {
            entry.put(readLongKey(record, keyBytes), 0, KeyTerms.MAX_BYTES);
        } else {
            record.read(key, keyBytes);
            entry.put(key, 0, keyBytes);
        }
        return hash.of(entry.array, 1, entry.position - 1);
    }

    /** Returns the key's term. */
    private byte[] readLongKey(RecordInput record, int keyBytes) throws IOException {
        int kept = Math.min(keyBytes, MAX_COPY_BYTES);
        key = key.length < kept ? new byte[kept] : key;
        record.read(key, kept);
        MessageDigest digest = KeyTerms.newDigest();
        digest.update(key, 0, kept);
        record.transfer(keyBytes - kept, digest::update);
        return KeyTerms.of(key, digest.digest());
    }

    @Override
    public void close() {
        buffers.close();
    }
}
