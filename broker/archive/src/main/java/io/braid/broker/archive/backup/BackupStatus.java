package io.braid.broker.archive.backup;

import io.braid.broker.archive.point.Hold;
import java.util.List;

/**
 * One broker's knowledge of the cluster's backups.
 *
 * @param scheduling whether this broker creates the periodic points; the other brokers' values may be stale
 * @param lastSuccessMs the time of the newest restore point, or -1
 * @param lastFailureMs the time of this broker's last failure to create or expire a point, or -1
 * @param failure the reason for that failure, or "" if the operation has succeeded since
 * @param points the number of restore points
 * @param failing whether the last attempt has failed, or a point is damaged
 */
public record BackupStatus(
        boolean scheduling,
        long lastSuccessMs,
        long lastFailureMs,
        String failure,
        int points,
        boolean failing,
        List<Hold> holds) {}
