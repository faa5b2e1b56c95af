package io.braid.cli.consume;

import io.braid.cli.console.Console;
import io.braid.client.consumer.ConsumerRecord;
import java.util.function.Predicate;

/** Prints the records that pass the command's filters, and counts them against its limit. Used by one thread at a time. */
final class RecordOutput {
    private final Console console;
    private final RecordPrinter printer;
    private Predicate<ConsumerRecord<byte[], byte[]>> filter = record -> true;
    private long left;

    RecordOutput(Console console, RecordPrinter printer, long maxRecords) {
        this.console = console;
        this.printer = printer;
        this.left = maxRecords;
    }

    /** Adds a filter, which runs before the earlier ones. */
    void keepOnly(Predicate<ConsumerRecord<byte[], byte[]>> wanted) {
        filter = wanted.and(filter);
    }

    /** Prints a record unless the limit is reached or a filter rejects it. Returns whether it was printed. */
    boolean offer(ConsumerRecord<byte[], byte[]> record) {
        boolean wanted = hasRoom() && filter.test(record);
        if (wanted) {
            print(record);
        }
        return wanted;
    }

    /** Prints a record that a group will not deliver again, regardless of the filters and the limit. */
    void print(ConsumerRecord<byte[], byte[]> record) {
        printer.print(record);
        left--;
    }

    boolean hasRoom() {
        return left > 0;
    }

    /** Returns the number of records left to print. */
    long left() {
        return left;
    }

    /** Flushes the output. Call it whenever no further record is immediately available. */
    void flush() {
        console.flush();
    }

    void warn(String problem) {
        console.error(problem);
    }
}
