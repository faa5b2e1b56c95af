package io.braid.broker.http.record.format;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.ResponseBuffer;
import io.braid.broker.http.api.Call;
import io.braid.broker.reader.Fetched;
import io.braid.broker.reader.FetchedRecordScan;
import io.braid.protocol.records.FetchedRecords;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.record.internal.Record;

/**
 * Selects the records of a share fetch that fit in one response. The fetched batches can contain records that were not
 * acquired, and an acquired offset can lack a record. Used by one thread at a time.
 */
public final class AcquiredRecords {
    private final Call call;
    private final RecordDecoder decoder;
    private final ValueFormat format;
    private final int maxRecords;
    private final List<Selected> selected = new ArrayList<>();
    private long selectedBytes;

    /** An acquired offset. */
    public record Lock(int partition, long offset, int deliveryCount) {}

    private record Selected(Lock lock, StoredRecord record) {}

    /** Reads the query parameters {@code as} and {@code decode}. */
    public AcquiredRecords(Call call, RecordSchemas schemas, int maxRecords) {
        this.call = call;
        this.decoder = RecordDecoder.of(call, schemas);
        this.format = call.query().enumValue("as", ValueFormat.AUTO);
        this.maxRecords = maxRecords;
    }

    /** Returns the offsets that a fetch has acquired in a partition, in ascending order. */
    public static List<Lock> locks(ShareFetchResponseData.PartitionData partition) {
        return partition.acquiredRecords().stream()
                .flatMap(range -> LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                        .mapToObj(offset -> new Lock(partition.partitionIndex(), offset, range.deliveryCount())))
                .toList();
    }

    /** Selects records, releases the fetched batches, and returns the acquired offsets that have no record. */
    public CompletableFuture<List<Lock>> add(List<ShareFetchResponseData.PartitionData> partitions) {
        List<Fetched> copies = new ArrayList<>();
        Map<Integer, List<Lock>> locks = new HashMap<>();
        Map<Integer, Long> from = new HashMap<>();
        Iterator<ShareFetchResponseData.PartitionData> remaining = partitions.iterator();
        try {
            for (long bytes = 0; remaining.hasNext() && bytes < HttpLimits.MAX_PAGE_BYTES; ) {
                ShareFetchResponseData.PartitionData one = remaining.next();
                Fetched copy = Fetched.of(new FetchResponseData.PartitionData()
                        .setPartitionIndex(one.partitionIndex())
                        .setRecords(one.records()));
                if (!one.acquiredRecords().isEmpty()) {
                    bytes += copy.batches().remaining();
                    copies.add(copy);
                    locks.put(copy.partition(), locks(one));
                    from.put(copy.partition(), one.acquiredRecords().get(0).firstOffset());
                }
            }
        } finally {
            remaining.forEachRemaining(AcquiredRecords::release);
        }
        return decoder.isOnLoop() && copies.stream().anyMatch(decoder::decodesAny)
                ? call.client().offLoop(() -> scan(copies, from, locks))
                : scan(copies, from, locks);
    }

    private CompletableFuture<List<Lock>> scan(
            List<Fetched> copies, Map<Integer, Long> from, Map<Integer, List<Lock>> locks) {
        return decoder.prepare(copies, from, call.memory()::resize).thenApply(ready -> {
            List<Lock> gaps = new ArrayList<>();
            ready.forEach(fetched -> gaps.addAll(new Scan(locks.get(fetched.partition())).run(fetched)));
            return gaps;
        });
    }

    public List<Lock> selected() {
        return selected.stream().map(Selected::lock).toList();
    }

    /** Writes the records as an array. A receipt must need no escaping. */
    public void write(ResponseBuffer out, Function<Lock, String> receipts) {
        String separator = "";
        out.write('[');
        for (Selected one : selected) {
            RecordJson.writeOpen(out.put(separator), one.record(), format);
            out.put(",\"deliveryCount\":").putNumber(one.lock().deliveryCount());
            out.put(",\"receipt\":\"").put(receipts.apply(one.lock())).put("\"}");
            separator = ",";
        }
        out.write(']');
    }

    private static void release(ShareFetchResponseData.PartitionData partition) {
        if (partition.records() instanceof FetchedRecords records) {
            records.release();
        }
    }

    private boolean hasRoom() {
        return selected.isEmpty()
                || (selected.size() < maxRecords && selectedBytes < HttpLimits.MAX_PAGE_BYTES && decoder.hasTime());
    }

    private void select(Lock lock, Supplier<StoredRecord> record) {
        if (hasRoom()) {
            StoredRecord stored = record.get();
            selected.add(new Selected(lock, stored));
            selectedBytes += stored.heldBytes();
        }
    }

    /** Matches one partition's locks with its records. */
    private final class Scan {
        private final ArrayDeque<Lock> locks;
        private final List<Lock> gaps = new ArrayList<>();

        /** Present after a batch that is too large to decode, whose offsets must not be discarded as gaps. */
        private Optional<Function<Lock, StoredRecord>> placeholder = Optional.empty();

        Scan(List<Lock> locks) {
            this.locks = new ArrayDeque<>(locks);
        }

        List<Lock> run(Fetched fetched) {
            if (hasRoom()) {
                skipTo(FetchedRecordScan.forEach(
                        fetched, locks.element().offset(), this::onRecord, this::onLargeBatch));
            }
            return gaps;
        }

        private boolean onRecord(Record record) {
            skipTo(record.offset());
            placeholder = Optional.empty();
            if (!locks.isEmpty() && locks.element().offset() == record.offset()) {
                Lock lock = locks.remove();
                select(
                        lock,
                        () -> StoredRecord.of(lock.partition(), record, Fetched.MAX_BYTES, decoder)
                                .orPlaceholder());
            }
            return !locks.isEmpty() && hasRoom();
        }

        private void onLargeBatch(long offset, long timestampMs, int sizeBytes) {
            skipTo(offset);
            placeholder =
                    Optional.of(lock -> StoredRecord.large(lock.partition(), lock.offset(), timestampMs, sizeBytes));
        }

        private void skipTo(long offset) {
            while (!locks.isEmpty() && locks.element().offset() < offset) {
                Lock lock = locks.remove();
                placeholder.ifPresentOrElse(large -> select(lock, () -> large.apply(lock)), () -> gaps.add(lock));
            }
        }
    }
}
