package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.retention.ExpiryMarks;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ExpiryKeysTest {
    @Test
    void storedKeysDoNotChange() {
        assertThat(ExpiryMarks.TOPIC).isEqualTo(new Uuid(0x4252414944455850L, 0));
        assertThat(ExpiryKeys.ofView("a.")).isEqualTo(6065615);
        assertThat(ExpiryKeys.ofPattern("a.*")).isEqualTo(10920918);
        assertThat(ExpiryKeys.ofTopic(Uuid.ONE_UUID)).isEqualTo(5130754);
    }
}
