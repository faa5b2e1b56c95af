package io.braid.broker.operator;

import io.braid.protocol.json.Fields;
import java.util.List;

/**
 * The state of a cluster's object storage.
 *
 * @param url the store, or an empty string if the responding broker has none
 * @param shards the reports of the shards' leaders
 * @param complete whether every shard's leader has reported
 * @param lastBackupMs the time of the newest restore point, or -1
 * @param erasure the locations that may still hold deleted records
 * @param problems the conditions that delay uploads or erasure; the times in {@code erasure} hold only without any
 */
public record StorageStatus(
        String url,
        List<ShardStorage> shards,
        boolean complete,
        long lastBackupMs,
        List<Erasure> erasure,
        List<String> problems) {
    public static final StorageStatus DISABLED = new StorageStatus("", List.of(), false, -1, List.of(), List.of());

    /** The time by which all records that have been deleted so far leave one location. */
    public record Erasure(String location, long byMs, String waitingFor) {
        private Fields fields() {
            return Fields.of("location", location).with("by", byMs).with("waitingFor", waitingFor);
        }
    }

    /** Returns the time by which the deleted records have left all locations, or -1 if none holds any. */
    public long erasedByMs() {
        return erasure.stream().mapToLong(Erasure::byMs).max().orElse(-1);
    }

    /** Returns "blocked", "scheduled" or "complete". */
    public String erasureState() {
        if (!problems.isEmpty()) {
            return "blocked";
        }
        return erasure.isEmpty() ? "complete" : "scheduled";
    }

    /** Returns the fields that the command line and the HTTP API show for a store. Unknown times are null. */
    public Fields fields() {
        return Fields.of("enabled", true)
                .with("store", url)
                .withAll(ShardStorage.totals(shards))
                .with("lastBackup", lastBackupMs() < 0 ? null : lastBackupMs())
                .with("erasure", erasureState())
                .with("erasedBy", erasedByMs() < 0 ? null : erasedByMs())
                .with("erasureSteps", erasure.stream().map(Erasure::fields))
                .with("problems", problems);
    }
}
