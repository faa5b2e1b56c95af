package io.braid.broker.queue.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LaneHashTest {
    private final LaneHash hash = new LaneHash();

    /** Stored lanes and tenants would lose their records if these values changed. */
    @Test
    void theHashesAreStable() throws IOException {
        ByteBuffer batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord("bar".getBytes(UTF_8), null))
                .buffer();
        try (RecordInput record = RecordInput.ofStored(batch, 0, BufferSupplier.NO_CACHING)) {
            record.next();
            assertThat(hash.ofKey(hash.ofPartition(new Uuid('f', 'o'), 'o'), record))
                    .isEqualTo(hash.ofTenant("t.", "t.foobar.1"))
                    .isEqualTo(0x85944171f73967e8L);
        }
    }

    @ParameterizedTest
    @CsvSource({"t., t.a.1, t.a.2, t.a-b.1", "t-, t-a-1, t-a, t-a.b-1", "t, t.a.1, t.a.2, t.b.1", "'', a.1, a.2, ab.1"})
    void aTenantIsTheSegmentAfterThePrefix(String prefix, String topic, String same, String other) {
        assertThat(hash.ofTenant(prefix, topic))
                .isEqualTo(hash.ofTenant(prefix, same))
                .isNotEqualTo(hash.ofTenant(prefix, other));
    }
}
