package io.braid.client.consumer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Returns detached rows that receive no more records to their scans. While a row's fetch offset stays the same, its scan
 * must first reach the shard's end, which proves that the scan will not repeat the row's records, and that the leader
 * knows its high watermarks. A later fetch must then find nothing, which proves that the row has every record that the
 * scan has passed. Guarded by the {@link Fetcher}'s lock.
 */
final class IdleRows {
    private static final long NOT_YET = Long.MAX_VALUE;

    /** A row's state, and the serials of the last requests before each step of the proof. */
    private record Probe(long fetchOffset, long joinedSerial, long scanSerial, long fetchSerial) {}

    private final FetchSessions sessions;
    private final ScanRows rows;
    private Map<AssignedPartition, Probe> probes = Map.of();

    IdleRows(FetchSessions sessions, ScanRows rows) {
        this.sessions = sessions;
        this.rows = rows;
    }

    /** Advances each row's proof by one step, given the serial of the last scan request. Returns the number of rows visited. */
    int sweep(long scanSerial) {
        Map<AssignedPartition, Probe> before = probes;
        probes = new HashMap<>();
        int visited = 0;
        for (FetchSession session : sessions.all()) {
            for (AssignedPartition row : List.copyOf(session.members())) {
                visited++;
                if (row.scanned != null
                        && row.highWatermark <= row.fetchOffset
                        && row.scannedTo <= row.fetchOffset
                        && rows.mayAttach(row)) {
                    check(row, before.get(row), scanSerial);
                }
            }
        }
        return visited;
    }

    private void check(AssignedPartition row, Probe probe, long scanSerial) {
        Scan scan = row.scanned.scanOf(row.key);
        ScanCursor cursor = scan.cursorOf(row.key);
        if (!scan.mayFetch() || cursor == null || cursor.abandoned || row.joinedSerial > sessions.serial()) {
            return;
        }
        if (probe == null || probe.fetchOffset() != row.fetchOffset || probe.joinedSerial() != row.joinedSerial) {
            probes.put(row, new Probe(row.fetchOffset, row.joinedSerial, scanSerial, NOT_YET));
        } else if (probe.fetchSerial() == NOT_YET && cursor.caughtUpSerial > probe.scanSerial()) {
            probes.put(row, new Probe(row.fetchOffset, row.joinedSerial, scanSerial, sessions.serial()));
        } else if (row.session.drainedSerial <= probe.fetchSerial()) {
            probes.put(row, probe);
        } else if (row.highWatermark == row.fetchOffset) {
            rows.attach(row);
            ScanRows.retire(row);
        } else if (row.highWatermark == AssignedPartition.NO_OFFSET) {
            row.session.restart(); // only a full response repeats a high watermark that has not changed
        }
    }
}
