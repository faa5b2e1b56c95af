package io.braid.broker.http.record.read;

import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.Set;

/** A reason why a scan has not returned every record exactly once. The names are part of the API. */
public enum ScanWarning {
    OPEN_TRANSACTION("An open transaction holds back later records until it ends."),
    UNAVAILABLE("Some partitions are unavailable. Their records follow when they have a leader again."),
    PARTITIONS_OMITTED("More than " + RecordQuery.MAX_PARTITIONS
            + " of the partitions have moved, so some are omitted. Select fewer partitions to read them."),
    RECORDS_REPEATED(
            "Earlier records may appear, because a partition has moved, the cluster has failed over, or the last record read was deleted."),
    RECORDS_DELETED("Records after the cursor were deleted before they were read."),
    RECORDS_LOST("The read passes offsets whose records may have been lost, and given up in a forced election."),
    HISTORY_PARTIAL("Older records were deleted or lost, and some may have had the key."),
    KEY_ERASED("The key's records before the cursor were erased, or have all expired."),
    RECORDS_ERASED("Keys were erased without tombstones, so records that were read earlier may no longer exist."),
    LOG_TRUNCATED("A log was truncated, so some records that were read earlier may no longer exist."),
    TOPIC_MISSING("The topic does not exist. Its records follow when it is created."),
    TOPIC_RECREATED(
            "The position belongs to a deleted topic, so the stream starts at the beginning of the current one.");

    private final String message;

    ScanWarning(String message) {
        this.message = message;
    }

    public static List<Fields> fields(Set<ScanWarning> warnings) {
        return warnings.stream()
                .map(one -> Fields.of("code", one.name()).with("message", one.message))
                .toList();
    }
}
