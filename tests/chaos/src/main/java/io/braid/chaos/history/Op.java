package io.braid.chaos.history;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One line of a history, written when the operation completes. Times are milliseconds since the start of the run, and
 * partitions belong to the run's main topic. A process is a named client; names are never reused.
 */
public sealed interface Op {

    /** The completion time. */
    long atMs();

    /**
     * A produced record.
     *
     * @param sentMs the time of the send() call
     * @param offset the acknowledged offset; -1 unless the outcome is OK
     * @param error the client's error; empty if the outcome is OK
     */
    record Send(
            long atMs,
            long sentMs,
            String process,
            int partition,
            long value,
            Outcome outcome,
            long offset,
            String error)
            implements Op {}

    /**
     * Consecutive records that one poll returned from one partition. A poll can produce several lines.
     *
     * @param poll the number of the poll within this process
     * @param offset the offset of the first value
     */
    record Poll(long atMs, String process, int poll, int partition, long offset, List<Long> values) implements Op {
        public Poll {
            values = List.copyOf(values);
        }
    }

    /**
     * A process starts reading a partition, after a seek or a group assignment.
     *
     * @param group empty for a reader without a group
     * @param offset the start offset, or -1 for the group's committed offset
     */
    record Assign(long atMs, String process, String group, int partition, long offset) implements Op {}

    /**
     * A member committed an offset for its group.
     *
     * @param offset the offset of the next record to read
     */
    record Commit(long atMs, String process, String group, int partition, long offset, Outcome outcome) implements Op {}

    /**
     * A completed transaction, which wrote one value to several partitions of the transactional topic.
     *
     * @param outcome OK if it committed, FAIL if it aborted
     * @param error the client's error; empty unless the outcome is INFO
     */
    record Transaction(
            long atMs, long sentMs, String process, long value, List<Integer> partitions, Outcome outcome, String error)
            implements Op {
        public Transaction {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * The values that a read_committed reader found in a partition after the run.
     *
     * @param result true for the output topic of the consume-transform-produce loop, false for its input topic
     */
    record Found(long atMs, boolean result, int partition, List<Long> values) implements Op {
        public Found {
            values = List.copyOf(values);
        }
    }

    /**
     * The log end offset of a partition after all faults were healed. {@link #FINAL_READER} then reads the partition up
     * to this offset.
     */
    record End(long atMs, int partition, long offset) implements Op {}

    /**
     * An operation of the feature mix or of a restore. The fields of each kind of event are a contract between the
     * workload that records it and the check that reads it.
     *
     * @param fields strings, integers and lists of them; the names f, t, p and e are reserved
     */
    record Event(long atMs, String process, String kind, Map<String, Object> fields) implements Op {
        public Event {
            Map<String, Object> copy = new TreeMap<>(fields);
            copy.replaceAll((name, value) -> value instanceof Integer number ? (Object) number.longValue() : value);
            fields = Collections.unmodifiableMap(copy);
        }

        public boolean has(String name) {
            return fields.containsKey(name);
        }

        public long number(String name) {
            return field(name, Long.class);
        }

        public long number(String name, long otherwise) {
            return has(name) ? number(name) : otherwise;
        }

        public String string(String name, String otherwise) {
            return has(name) ? string(name) : otherwise;
        }

        /** Returns the field {@code k}. */
        public int partition() {
            return Math.toIntExact(number("k"));
        }

        /** Returns the field {@code r}. */
        public Outcome outcome() {
            return Outcome.parse(string("r"));
        }

        public String string(String name) {
            return field(name, String.class);
        }

        public long[] numbers(String name) {
            List<?> list = field(name, List.class);
            return list.stream().mapToLong(Long.class::cast).toArray();
        }

        public List<String> strings(String name) {
            List<?> list = field(name, List.class);
            return list.stream().map(String::valueOf).toList();
        }

        /** Returns a list of {@link Value}s. */
        public List<Long> values(String name) {
            return strings(name).stream().map(Value::parse).toList();
        }

        private <T> T field(String name, Class<T> type) {
            if (!type.isInstance(fields.get(name))) {
                throw new IllegalArgumentException("missing or malformed field " + name + " in " + this);
            }
            return type.cast(fields.get(name));
        }
    }

    /** An event that is not an operation on a partition. */
    record Note(long atMs, Kind kind, String process, String text) implements Op {

        public enum Kind {
            /** The parameters and seed of the run. */
            RUN,
            /** A fault starts or ends. */
            FAULT,
            /** An error that a client library passed to the application. */
            ERROR,
            /** A reader received an out-of-range or log truncation error. */
            OUT_OF_RANGE,
            /** A record's bytes differ from the bytes that were sent. */
            CORRUPT,
            /** A node exited unexpectedly. */
            DIED,
            /** A node logged that an unexpected exception failed a request. */
            INTERNAL_ERROR,
            /** A node or client did not recover in time after all faults were healed. */
            STUCK
        }
    }

    /** The process that rereads all records after the run. */
    String FINAL_READER = "final";

    /**
     * The process that restores a backup. Its event {@code point} separates the operations of the two clusters, and its
     * events {@code partition} and {@code group} describe the new cluster before clients use it.
     */
    String RESTORE = "restore";
}
