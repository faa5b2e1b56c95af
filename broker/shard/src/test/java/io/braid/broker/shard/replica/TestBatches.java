package io.braid.broker.shard.replica;

import io.braid.log.config.Durability;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Creates batches for tests. */
public final class TestBatches {
    public static final Uuid TOPIC = new Uuid(1, 2);
    public static final long PRODUCER = 7;

    private TestBatches() {}

    /** A batch of a producer that is not idempotent. */
    public static ClientAppend plain(int partition, int records, int minInSync) {
        return new ClientAppend(
                TOPIC, partition, batch(-1, (short) -1, -1, records), Durability.replicated(minInSync), -1);
    }

    /** The first batch of an idempotent producer with acks=all and default settings. */
    public static ClientAppend flushed(int partition) {
        return new ClientAppend(
                TOPIC, partition, batch(PRODUCER, (short) 0, 0, 1), new Durability(Durability.BY_REPLICAS, 1), -1);
    }

    public static ClientAppend plain(int partition, int records, Durability durability) {
        return new ClientAppend(TOPIC, partition, batch(-1, (short) -1, -1, records), durability, -1);
    }

    public static ClientAppend sequenced(int partition, int sequence, int records, int minInSync) {
        return new ClientAppend(
                TOPIC, partition, batch(PRODUCER, (short) 0, sequence, records), Durability.replicated(minInSync), -1);
    }

    /** A batch of a transaction. */
    public static ClientAppend transactional(int partition, int epoch, int sequence, int records, int minInSync) {
        ByteBuffer batch = MemoryRecords.withTransactionalRecords(
                        Compression.NONE, PRODUCER, (short) epoch, sequence, records(records))
                .buffer();
        return new ClientAppend(TOPIC, partition, batch, Durability.replicated(minInSync), -1);
    }

    static ByteBuffer batch(long producer, short epoch, int sequence, int count) {
        return MemoryRecords.withIdempotentRecords(Compression.NONE, producer, epoch, sequence, records(count))
                .buffer();
    }

    private static SimpleRecord[] records(int count) {
        SimpleRecord[] records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            records[i] = new SimpleRecord(1_700_000_000_000L, null, new byte[] {1, 2, 3});
        }
        return records;
    }
}
