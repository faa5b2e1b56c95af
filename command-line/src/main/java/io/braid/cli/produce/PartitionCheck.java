package io.braid.cli.produce;

import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.SendCallback;
import java.util.function.ToIntFunction;

/**
 * Rejects a loaded record whose partition the target topic lacks. The producer would wait for that partition and then
 * report a timeout.
 */
record PartitionCheck(RecordSender sender, ToIntFunction<String> partitionCounts) implements RecordSender {

    static final class MissingPartitionException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        MissingPartitionException(String topic, int partition, int count) {
            super("topic " + topic + " has no partition " + partition
                    + ", because its partition count is " + count + "; give it as many partitions as the source topic"
                    + " with braid topics create or alter, or pass --repartition");
        }
    }

    @Override
    public void send(ProducerRecord<byte[], byte[]> record, SendCallback callback) {
        int partition = record.partition().orElse(0);
        int count = partition == 0 ? 1 : partitionCounts.applyAsInt(record.topic());
        if (partition >= count) {
            throw new MissingPartitionException(record.topic(), partition, count);
        }
        sender.send(record, callback);
    }
}
