package io.braid.client.consumer;

import java.util.List;
import java.util.Optional;

/**
 * Committed records of one key, or of one value of a header. Immutable.
 *
 * @param records including tombstones. Each partition keeps its order, and partitions are merged by timestamp
 * @param position the point at which {@link HistoryOptions#from} continues the read. You can store it, and a forward read
 *     from the position of its last page returns the records that were written since
 * @param more whether a limit ended the page. The next page may be empty
 * @param openTransaction whether the key has a record in an open transaction, before which its history ends for now
 * @param overtaken whether records after the position of a forward read were deleted. Some may have had the key
 * @param logTruncated whether an unclean election or a restore has removed records before the position. The page then
 *     starts where the logs diverge
 * @param version the version of the key for a conditional append. It is present if the topic has one partition or a
 *     {@code key.partitioner}, and the read has reached the key's newest record: on the last page of a forward read, and
 *     on the first page of a backward read from the end. It is absent on and after a page that is {@code overtaken},
 *     {@code logTruncated} or {@code erased}; read the key again without the position
 * @param erased whether the key's records before the position were erased, or have all expired
 * @param partial whether this page and the earlier ones may differ from the key's history: the read has passed deleted
 *     records, or one of its pages was {@code overtaken}, {@code logTruncated} or {@code erased}
 */
public record KeyHistory<K, V>(
        List<ConsumerRecord<K, V>> records,
        String position,
        boolean more,
        boolean openTransaction,
        boolean overtaken,
        boolean logTruncated,
        Optional<String> version,
        boolean erased,
        boolean partial) {

    /** Creates a page that is not {@code erased}, and is {@code partial} only if it is overtaken or truncated. */
    public KeyHistory(
            List<ConsumerRecord<K, V>> records,
            String position,
            boolean more,
            boolean openTransaction,
            boolean overtaken,
            boolean logTruncated,
            Optional<String> version) {
        this(
                records,
                position,
                more,
                openTransaction,
                overtaken,
                logTruncated,
                version,
                false,
                overtaken || logTruncated);
    }

    public KeyHistory {
        records = List.copyOf(records);
    }
}
