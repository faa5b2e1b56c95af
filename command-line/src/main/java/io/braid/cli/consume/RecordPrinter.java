package io.braid.cli.consume;

import io.braid.cli.console.OutputClosedException;
import io.braid.client.consumer.ConsumerRecord;

/** Writes records to standard output. */
interface RecordPrinter {

    /**
     * Prints one record.
     *
     * @throws OutputClosedException if the reader has closed standard output
     */
    void print(ConsumerRecord<byte[], byte[]> record);

    /** Flushes the output. Called whenever no further record is immediately available. */
    void flush();
}
