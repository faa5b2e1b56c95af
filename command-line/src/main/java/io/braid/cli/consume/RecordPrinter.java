package io.braid.cli.consume;

import io.braid.cli.console.OutputClosedException;
import io.braid.client.consumer.ConsumerRecord;

/** Writes records to standard output in one format. */
interface RecordPrinter {
    /**
     * Prints one record.
     *
     * @throws OutputClosedException if the reader has closed standard output
     */
    void print(ConsumerRecord<byte[], byte[]> record);
}
