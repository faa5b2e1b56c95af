package io.braid.broker.shard;

import io.braid.broker.shard.component.ShardComponent;
import io.braid.log.archive.Leader;
import io.braid.log.remote.ObjectName;
import java.io.IOException;

/** Drives the archive of a shard's log, and appends its entries through the replica. Owned by the shard thread. */
public final class ShardArchiving extends ShardComponent<ShardHost> {
    /** A busy shard is maintained after every append, which is far more often than the archive needs. */
    private static final long POLL_INTERVAL_MS = 5;

    private static final long MAX_PAUSE_MS = 10_000;
    private static final long NOT_PAUSED = Long.MIN_VALUE / 2;

    private final Leader role = new Role();
    private long polledMs;
    private long pausedMs = NOT_PAUSED;

    ShardArchiving(ShardHost host) {
        super(host);
    }

    void maintain(long nowMs) {
        if (nowMs - polledMs >= POLL_INTERVAL_MS) {
            poll(nowMs);
        }
    }

    private void poll(long nowMs) {
        polledMs = nowMs;
        try {
            if (!host.offline() && !(nowMs - pausedMs < MAX_PAUSE_MS && isCurrent())) {
                log.archive().poll(nowMs, role).ifPresent(this::inBackground);
            }
        } catch (IOException e) {
            host.goOffline(e);
        }
    }

    private void inBackground(Runnable job) {
        log.archive().executor().execute(() -> {
            job.run();
            host.submit(this::poll);
        });
    }

    /**
     * Keeps the archive {@linkplain #isCurrent current} once it is, because a restore point needs that of all shards at one
     * moment. Without {@link #resume}, pauses expire and cover at most half of the time.
     */
    void pause(long nowMs) {
        if (nowMs - pausedMs >= 2 * MAX_PAUSE_MS) {
            pausedMs = nowMs;
        }
    }

    void resume() {
        pausedMs = NOT_PAUSED;
    }

    /** See {@link LogArchive#isCurrent}. */
    public boolean isCurrent() {
        return log.archive().isCurrent();
    }

    private final class Role implements Leader {
        @Override
        public int epoch() {
            return replica.settled() ? replica.leaderEpoch() : -1;
        }

        @Override
        public boolean allInSync() {
            return replica.allInSync();
        }

        @Override
        public void appendCut() throws IOException {
            replica.appendAlone(entries -> entries.addArchiveCut(replica.leaderEpoch()), polledMs);
            host.onControlEntry();
        }

        @Override
        public void appendCatalog(ObjectName name) throws IOException {
            replica.appendAlone(
                    entries -> entries.addArchiveCatalog(name.epoch(), name.id(), replica.leaderEpoch()), polledMs);
            host.onControlEntry();
        }
    }
}
