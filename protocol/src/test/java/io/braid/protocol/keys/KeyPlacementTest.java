package io.braid.protocol.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyPlacementTest {
    /** The partitions out of 997 that confluent-kafka 2.16.2 chose. franz-go 1.22.4 agreed on murmur2 and fnv1a. */
    @ParameterizedTest
    @CsvSource({
        "'', 109, 0, 743",
        "a, 104, 219, 204",
        "ab, 752, 103, 444",
        "abc, 843, 331, 72",
        "abcd, 39, 655, 568",
        "order-17, 75, 48, 929",
        "00:1B:44:11:3A:B7, 148, 350, 213",
        "müller@example.com, 491, 430, 486",
        "0xfffe008081, 376, 464, 29"
    })
    void homeIsThePartitionThatStockClientsChoose(String text, int murmur2, int crc32, int fnv1a) {
        byte[] key = text.startsWith("0x") ? HexFormat.of().parseHex(text.substring(2)) : text.getBytes(UTF_8);
        ByteBuffer within =
                ByteBuffer.allocateDirect(100).order(ByteOrder.LITTLE_ENDIAN).put(3, key);
        List<KeyPlacement> placements = Stream.of("murmur2", "crc32", "fnv1a")
                .map(name -> new KeyPlacement(KeyPartitioner.named(name), 997, 0))
                .toList();

        assertThat(placements).map(one -> one.home(key)).containsExactly(murmur2, crc32, fnv1a);
        assertThat(placements).map(one -> one.home(within, 3, key.length)).containsExactly(murmur2, crc32, fnv1a);
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, 1, 0, true, true, 1",
        "CRC32, 1, 3, true, true, 1",
        "NONE, 2, 0, false, false, 2",
        "MURMUR2, 2, 0, true, true, 0x80000002",
        "FNV1A, 2147483647, 1, true, false, 0x9ffffffff"
    })
    void placementDeterminesWhatOnePartitionCanDecide(
            KeyPartitioner partitioner, int count, int epoch, boolean homes, boolean complete, long fingerprint) {
        KeyPlacement placement = new KeyPlacement(partitioner, count, epoch);

        assertThat(placement.hasHomes()).isEqualTo(homes);
        assertThat(placement.isHomeComplete()).isEqualTo(complete);
        assertThat(placement.fingerprint()).isEqualTo(fingerprint);
    }

    @Test
    void versionHasAStableTextForm() {
        KeyVersion version = new KeyVersion(new Uuid(1, 2), 71, 1234, 36);

        assertThat(version).hasToString("AAAAAAAAAAEAAAAAAAAAAg.1z.1234.10");
        assertThat(KeyVersion.parse(version.toString())).isEqualTo(version);
        assertThat(KeyVersion.parse("AAAAAAAAAAEAAAAAAAAAAg.1z.none"))
                .isEqualTo(version.withRecord(KeyVersion.NO_RECORD, 5));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "7",
                "x.1.1",
                "AAAAAAAAAAEAAAAAAAAAAg.0.1.1",
                "AAAAAAAAAAEAAAAAAAAAAg.1.-2.1",
                "AAAAAAAAAAEAAAAAAAAAAg.1.1"
            })
    void malformedVersionIsRejected(String text) {
        assertThatThrownBy(() -> KeyVersion.parse(text)).hasMessageContaining("'" + text + "' is not a key version");
    }
}
