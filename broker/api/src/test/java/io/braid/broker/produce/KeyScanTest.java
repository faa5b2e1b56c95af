package io.braid.broker.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.log.config.Durability;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyVersion;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class KeyScanTest {
    private static final Uuid ID = new Uuid(1, 2);
    private static final BatchRules RULES = TestRules.of(64 << 20, false, Long.MAX_VALUE, Long.MAX_VALUE, false, null);
    private static final KeyPlacement TWO = new KeyPlacement(KeyPartitioner.CRC32, 2, 0);

    private static SimpleRecord record(String key, int valueBytes, Header... headers) {
        return new SimpleRecord(1, key == null ? null : key.getBytes(UTF_8), new byte[valueBytes], headers);
    }

    private static CheckedBatch check(
            KeyPlacement placement, int partition, CompressionType codec, SimpleRecord... records) {
        var batch = MemoryRecords.withRecords(Compression.of(codec).build(), records);
        return BatchCheck.check(batch.buffer(), RULES.with(new KeyScan.Rules(placement, partition, true, false)), 1);
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void everyShapeOfRecordIsChecked(CompressionType codec) {
        int home = TWO.home("k".getBytes(UTF_8));
        for (SimpleRecord shape :
                List.of(record("k", 1), record("k", 1, new RecordHeader("h", null)), record("k", 9 << 20))) {
            assertThat(check(TWO, home, codec, record(null, 1), shape).keys().hashes())
                    .containsExactly(Utils.murmur2("k".getBytes(UTF_8)));

            CheckedBatch misplaced = check(TWO, 1 - home, codec, record(null, 1), shape);
            assertThat(misplaced.error()).isEqualTo(Errors.INVALID_RECORD);
            assertThat(misplaced.message())
                    .contains(
                            "the key 'k' belongs in partition " + home + ", not " + (1 - home),
                            "key.partitioner=crc32",
                            "partitioner=consistent_random");
        }
    }

    @Test
    void everyKeyOfALargeBatchIsHashed() {
        SimpleRecord[] records =
                IntStream.range(0, 3000).mapToObj(i -> record("key" + i, 0)).toArray(SimpleRecord[]::new);

        assertThat(check(KeyPlacement.unrestricted(1), 0, CompressionType.LZ4, records)
                        .keys()
                        .hashes())
                .isEqualTo(Stream.of(records)
                        .mapToInt(record -> Utils.murmur2(Utils.toArray(record.key())))
                        .toArray());
    }

    @Test
    void hugeCompressedKeyIsNotCopied() {
        SimpleRecord huge = record("k".repeat(32 << 20), 1);

        assertThat(check(KeyPlacement.unrestricted(1), 0, CompressionType.GZIP, huge)
                        .keys()
                        .hashes())
                .isNull();
        assertThat(check(TWO, 0, CompressionType.GZIP, huge).message()).contains("a key of 33554432 bytes");
    }

    @Test
    void compressionCannotMultiplyTheRetainedMemory() {
        SimpleRecord[] records = IntStream.range(0, 60)
                .mapToObj(i -> record("k".repeat(2000), 0))
                .toArray(SimpleRecord[]::new);
        var batch = MemoryRecords.withRecords(Compression.zstd().build(), records);
        var conditional = new KeyScan.Rules(KeyPlacement.unrestricted(1), 0, true, true);
        assertThat(BatchCheck.check(batch.buffer(), RULES.with(conditional), 1).message())
                .contains("a key of 2000 bytes");

        KeyScan scan = new KeyScan(new KeyScan.Rules(KeyPlacement.unrestricted(1), 0, true, false), 51, 100);
        IntStream.range(0, 51).forEach(i -> scan.onKey(ByteBuffer.wrap(new byte[] {(byte) i}), 0, 1));
        assertThat(scan.hashes()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "valid, NONE, ''",
        "unindexed, INVALID_REQUEST, key.index=true",
        "no homes, INVALID_REQUEST, set key.partitioner",
        "acks, INVALID_REQUEST, acks=all",
        "transactional, INVALID_REQUEST, transaction",
        "malformed, INVALID_REQUEST, 3 bytes",
        "two keys, INVALID_RECORD, same key",
        "null key, INVALID_RECORD, same key",
        "other topic, INVALID_UPDATE_VERSION, read the key again",
        "newer placement, OFFSET_NOT_AVAILABLE, retry"
    })
    void conditionIsValidated(String flaw, Errors error, String message) {
        SimpleRecord[] records = {
            record("k", 1), record(flaw.equals("null key") ? null : flaw.equals("two keys") ? "j" : "k", 1)
        };
        var sent = new PartitionProduceData()
                .setRecords(
                        flaw.equals("transactional")
                                ? MemoryRecords.withTransactionalRecords(Compression.NONE, 1, (short) 0, 0, records)
                                : MemoryRecords.withRecords(Compression.NONE, records));
        if (flaw.equals("malformed")) {
            sent.unknownTaggedFields().add(new RawTaggedField(KeyCondition.TAG, new byte[3]));
        } else {
            Uuid id = flaw.equals("other topic") ? new Uuid(3, 4) : ID;
            KeyCondition.add(sent, new KeyVersion(id, flaw.equals("newer placement") ? TWO.fingerprint() : 1, 5, 0));
        }
        var placements = Placements.of(new Placement(0, 0, 0, 1, 1));
        var topic = new TopicImage(ID, "t", flaw.equals("no homes") ? 2 : 1, false, placements, Configs.of(Map.of()));

        var partition = new PartitionProduce(sent, false);
        partition.routeTo(
                topic,
                ID,
                new TopicRules.Settings(RULES, Durability.NONE, Durability.NONE, List.of(), !flaw.equals("unindexed")));
        partition.check(new AppendCall.Options(Errors.NONE, !flaw.equals("acks"), 0, "id", true, false, -1), 1);

        assertThat(partition.error()).isEqualTo(error);
        assertThat(String.valueOf(partition.message())).contains(message);
    }
}
