package io.braid.broker.resource;

import io.braid.protocol.limit.RetryDelay;
import io.braid.quorum.message.BrokerHeartbeatRequest.DiskState;

/**
 * Classifies a disk by its recent probes. It counts checks instead of time, so a pause of the process does not make the disk
 * look slow. Pure; owned by one thread.
 */
final class DiskHealth {
    /** A disk is slow if it was late in half of this many checks. */
    private static final int WINDOW = 10;

    private static final int RECOVERY_CHECKS = 30;
    private static final int MAX_RECOVERY_CHECKS = 32 * RECOVERY_CHECKS;

    private int lateBits;
    private long checksSinceSlow = Integer.MAX_VALUE;
    private long recoveryChecks = RECOVERY_CHECKS;
    private int relapses;

    /** Records whether the current probe has exceeded the threshold, and returns the new state. */
    DiskState onCheck(boolean late) {
        lateBits = ((lateBits << 1) | (late ? 1 : 0)) & ((1 << WINDOW) - 1);
        if (late && 2 * Integer.bitCount(lateBits) >= WINDOW) {
            if (!isImpaired()) {
                // A relapse doubles the wait, because the disk may be fast only while it has little load.
                boolean relapse = checksSinceSlow < recoveryChecks + MAX_RECOVERY_CHECKS;
                relapses = relapse ? relapses + 1 : 0;
                recoveryChecks = RetryDelay.after(relapses, RECOVERY_CHECKS, MAX_RECOVERY_CHECKS);
            }
            checksSinceSlow = 0;
            return DiskState.SLOW;
        }
        checksSinceSlow++;
        return lateBits != 0 || isImpaired() ? DiskState.UNSTEADY : DiskState.HEALTHY;
    }

    /** Returns whether the disk has been slow and has not recovered yet. */
    boolean isImpaired() {
        return checksSinceSlow < recoveryChecks;
    }
}
