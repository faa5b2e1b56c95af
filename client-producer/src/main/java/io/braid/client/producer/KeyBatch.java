package io.braid.client.producer;

import io.braid.client.RecordHeader;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * The encoded records of one conditional append to a key. Created on the sending thread, then owned by the event loop.
 *
 * @param partition the partition that the records name, if any does
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record KeyBatch(String topic, byte[] key, OptionalInt partition, long[] timestampsMs, ByteBuffer bytes) {
    /** @throws IllegalArgumentException unless the records have one topic and one key */
    static <K, V> KeyBatch of(List<ProducerRecord<K, V>> records, RecordEncoder<K, V> encoder, CompressionCodec codec) {
        String topic = records.get(0).topic();
        byte[] firstKey = null;
        SimpleRecord[] encoded = new SimpleRecord[records.size()];
        long size = 0;
        for (int i = 0; i < encoded.length; i++) {
            ProducerRecord<K, V> record = records.get(i);
            byte[] key = encoder.key(record);
            firstKey = i == 0 ? key : firstKey;
            if (key == null || !Arrays.equals(key, firstKey) || !record.topic().equals(topic)) {
                throw new IllegalArgumentException(
                        "the records of a conditional append must have the same topic and key, but record " + i
                                + (key == null ? " has no key" : " differs from the first"));
            }
            byte[] value = encoder.value(record);
            size += encoder.sizeOf(record, key, value);
            encoded[i] = new SimpleRecord(
                    record.timestampMs().orElseGet(System::currentTimeMillis),
                    key,
                    value,
                    record.headers().stream().map(KeyBatch::header).toArray(Header[]::new));
        }
        encoder.checkSize(size);
        int[] named = records.stream()
                .flatMapToInt(record -> record.partition().stream())
                .distinct()
                .toArray();
        if (named.length > 1) {
            throw new IllegalArgumentException("the records of a conditional append must all belong to one partition");
        }
        return new KeyBatch(
                topic,
                firstKey.clone(),
                IntStream.of(named).findFirst(),
                Arrays.stream(encoded).mapToLong(SimpleRecord::timestamp).toArray(),
                MemoryRecords.withRecords(codec.compression(), encoded).buffer());
    }

    private static Header header(RecordHeader header) {
        return new org.apache.kafka.common.header.internals.RecordHeader(header.key(), header.value());
    }

    /** Makes this the first batch of a producer epoch. */
    void sentAs(ProducerIdentity identity) {
        BatchHeader.setProducer(bytes, 0, identity.id(), identity.epoch(), 0);
    }

    MemoryRecords records() {
        return MemoryRecords.readableRecords(bytes.duplicate());
    }

    List<RecordMetadata> writtenAt(int home, long baseOffset, long logAppendTimeMs) {
        return IntStream.range(0, timestampsMs.length)
                .mapToObj(i -> new RecordMetadata(
                        topic, home, baseOffset + i, logAppendTimeMs >= 0 ? logAppendTimeMs : timestampsMs[i]))
                .toList();
    }
}
