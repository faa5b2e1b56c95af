package io.braid.protocol.records;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class CommandIdTest {
    @Test
    void derivedIdsMatchThoseInStoredLogs() {
        CommandId id = CommandId.of(0x0123456789abcdefL, 7);

        assertThat(id.next()).isEqualTo(new CommandId(0x5e89ea9d185eb976L, 7));
        assertThat(id.claim(new Uuid(1, 2), 3)).isEqualTo(new CommandId(0x594e4bd3a09a864fL, 4));
    }
}
