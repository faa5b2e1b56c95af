package io.braid.protocol.records;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommandIdTest {
    @Test
    void derivedIdsMatchThoseInStoredLogs() {
        CommandId id = CommandId.of(0x0123456789abcdefL, 7);

        assertThat(id.next()).isEqualTo(new CommandId(0x5e89ea9d185eb976L, 7));
    }
}
