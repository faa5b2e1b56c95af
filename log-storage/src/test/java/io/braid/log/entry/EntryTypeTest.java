package io.braid.log.entry;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class EntryTypeTest {
    @Test
    void numbersAndNamesAreThoseOfTheReleases() {
        assertThat(EntryType.values())
                .extracting(type -> type.code() + " " + type.displayName())
                .startsWith(
                        "1 batch",
                        "2 epoch-start",
                        "3 log-start",
                        "4 topic-deleted",
                        "5 truncation",
                        "6 log-starts",
                        "7 copy-note",
                        "8 archive-cut",
                        "9 archive-catalog");
        assertThat(EntryType.values()).allMatch(type -> EntryType.of(type.code()) == type);
    }

    @Test
    void controlWithAnyFlippedBitIsRejectedWithoutAnException() {
        CRC32C crc = new CRC32C();
        ByteBuffer entry = ByteBuffer.allocate(EntryHeader.SIZE);
        EntryHeader.write(
                entry,
                0,
                EntryType.LOG_START,
                EntryHeader.version(true, false),
                1,
                2,
                3,
                4,
                5,
                6,
                7,
                8,
                ByteBuffer.allocate(0),
                crc);
        assertThat(EntryHeader.isIntactControl(entry, 0, crc)).isTrue();
        for (int bit = 0; bit < EntryHeader.SIZE * Byte.SIZE; bit++) {
            byte[] corrupt = new byte[EntryHeader.SIZE];
            entry.get(0, corrupt);
            corrupt[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            assertThat(EntryHeader.isIntactControl(ByteBuffer.wrap(corrupt), 0, crc))
                    .isFalse();
        }
    }
}
