package io.braid.protocol.records;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Crc32cShiftTest {
    @ParameterizedTest
    @ValueSource(ints = {2, 1000, 1 << 28, 1 << 29, 1 << 30, Integer.MAX_VALUE})
    void oneShiftEqualsTwoShiftsOfHalfTheLength(int bytes) {
        int half = Crc32cShift.shift(0x1234_5678, bytes / 2);

        assertThat(Crc32cShift.shift(0x1234_5678, bytes)).isEqualTo(Crc32cShift.shift(half, bytes - bytes / 2));
    }
}
