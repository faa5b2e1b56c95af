package io.braid.cli.consume;

import io.braid.cli.console.OutputClosedException;
import io.braid.client.consumer.ConsumerRecord;
import java.util.function.Predicate;

/** Writes records to standard output. */
interface RecordPrinter {

    /**
     * Prints one record.
     *
     * @throws OutputClosedException if the reader has closed standard output
     */
    void print(ConsumerRecord<byte[], byte[]> record);

    /** Returns whether a reader without a group should print and count a record. */
    default boolean accepts(ConsumerRecord<byte[], byte[]> record) {
        return true;
    }

    /** Returns a printer that accepts only some of this printer's records. */
    default RecordPrinter only(Predicate<ConsumerRecord<byte[], byte[]>> wanted) {
        RecordPrinter all = this;
        return new RecordPrinter() {
            @Override
            public boolean accepts(ConsumerRecord<byte[], byte[]> record) {
                return wanted.test(record) && all.accepts(record);
            }

            @Override
            public void print(ConsumerRecord<byte[], byte[]> record) {
                all.print(record);
            }

            @Override
            public void flush() {
                all.flush();
            }
        };
    }

    /** Flushes the output. Called whenever no further record is immediately available. */
    void flush();
}
