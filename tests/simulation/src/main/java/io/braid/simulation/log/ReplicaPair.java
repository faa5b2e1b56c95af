package io.braid.simulation.log;

import io.braid.log.SharedLog;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotFile;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.copy.SnapshotManifest;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.entry.CorruptRunException;
import io.braid.log.entry.EntryRun;
import io.braid.log.read.EntryReader;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/** Uses two logs as a leader and a follower would. Any replica may be elected, so their logs often diverge. */
final class ReplicaPair {
    private final LogRun run;
    private LogProcess leader;
    private LogProcess follower;

    /** The log with which the leader was elected. A reopened log needs a new epoch. */
    private SharedLog elected;

    private EntryReader reader;
    private int epoch;

    ReplicaPair(LogRun run, LogProcess first, LogProcess second) {
        this.run = run;
        this.leader = first;
        this.follower = second;
    }

    /** Starts an epoch, with the follower as the leader if it is up. */
    void elect() {
        if (follower.isUp()) {
            LogProcess previous = leader;
            leader = follower;
            follower = previous;
        }
        elected = leader.log();
        reader = new EntryReader();
        epoch++;
    }

    private boolean hasLeader() {
        if (!leader.isUp() || leader.log() != elected) {
            elect();
        }
        return leader.isUp();
    }

    boolean hasConverged() {
        return hasLeader()
                && follower.isUp()
                && elected.lastEpoch() == epoch
                && commonLsn() == Math.max(elected.nextLsn(), follower.log().nextLsn());
    }

    private long commonLsn() {
        return leader.promises.history.commonLsn(follower.promises.history);
    }

    void append() {
        if (hasLeader()) {
            appendTo(
                    leader,
                    () -> elected.append(
                            new EntryLoad(run.chance(), elected, leader.promises.history, epoch).generate(),
                            leader.clock.wallMs()));
        }
    }

    private static void appendTo(LogProcess replica, LogProcess.Step append) {
        long lsn = replica.log().nextLsn();
        if (!replica.attempt("append at LSN " + lsn, append) && replica.isUp()) {
            replica.promises.history = replica.promises.history.below(lsn);
        }
    }

    /** Commits the entries that both replicas have, flushed or not. Sometimes the leader is the only in-sync replica. */
    void commit() {
        if (hasLeader()) {
            commitOn(leader, run.chance().oneIn(15) ? elected.nextLsn() : commonLsn());
            if (follower.isUp()) {
                commitOn(follower, commonLsn());
            }
        }
    }

    private static void commitOn(LogProcess replica, long lsn) {
        long committed = Math.max(lsn, replica.promises.committedLsn);
        replica.promises.committedLsn = committed;
        replica.attempt("commit " + committed, () -> {
            replica.log().onCommitted(committed);
            replica.log().rewriteBelow(committed);
        });
    }

    /** Takes one step that brings the follower closer to the leader. */
    void replicate() {
        if (!hasLeader() || !follower.isUp()) {
            return;
        }
        long common = commonLsn();
        if (common < follower.promises.committedLsn || common < elected.startLsn()) {
            startCopy();
        } else if (common < follower.log().nextLsn()) {
            truncate(common);
        } else if (common < elected.nextLsn()) {
            fetch(common);
        }
    }

    private void truncate(long lsn) {
        Promises promises = follower.promises;
        promises.durableLsn = Math.min(promises.durableLsn, lsn);
        follower.attempt("truncate to " + lsn, () -> {
            follower.log().truncateTo(lsn, follower.clock.wallMs());
            promises.history = promises.history.below(lsn);
            run.tally().count("truncations");
            follower.check();
        });
    }

    private void fetch(long lsn) {
        leader.attempt("serve LSN " + lsn, () -> {
            EntryRun entries;
            try {
                entries = reader.read(
                        elected.entries(), lsn, run.chance().below(200_000), UnpooledByteBufAllocator.DEFAULT);
            } catch (SegmentDeletedException e) {
                return; // The next fetch gets a new view.
            }
            ByteBuffer bytes = entries.takeBytes();
            List<CorruptRunException> rejections = new ArrayList<>();
            appendTo(follower, () -> {
                leader.promises.history.between(lsn, entries.endLsn()).forEach(follower.promises.history::add);
                try {
                    follower.log().appendReplicated(bytes, follower.clock.wallMs());
                } catch (CorruptRunException e) {
                    follower.promises.history = follower.promises.history.below(lsn);
                    rejections.add(e);
                }
            });
            if (!rejections.isEmpty()) {
                throw rejections.get(0); // Only the leader's files can justify it.
            }
        });
    }

    /** Pins the leader's files now and copies them later, so that its maintenance runs in between. */
    private void startCopy() {
        int startedIn = epoch;
        LogSnapshot snapshot = elected.snapshot();
        History history = leader.promises.history.below(snapshot.endLsn());
        leader.later("serve a snapshot", () -> {
            try (snapshot) {
                if (epoch == startedIn && follower.isUp()) {
                    Map<String, ByteBuffer> files = new HashMap<>();
                    SnapshotManifest manifest = snapshot.manifest();
                    for (SnapshotFile file : manifest.files()) {
                        files.put(file.name(), read(snapshot, file));
                    }
                    Promises.Snapshot expected = new Promises.Snapshot(
                            history, Math.min(leader.promises.committedLsn, history.nextLsn()), leader.promises.damage);
                    follower.later("install a snapshot", () -> {
                        if (epoch == startedIn) {
                            install(manifest, files, expected);
                        }
                    });
                }
            } catch (SegmentDeletedException e) {
                run.tally().count("snapshots outdated");
            }
        });
    }

    /** Reads and verifies a file, because a mismatch that the follower finds is the leader's fault. */
    private static ByteBuffer read(LogSnapshot snapshot, SnapshotFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) file.length());
        snapshot.read(file.name(), 0, bytes);
        CRC32C crc = new CRC32C();
        crc.update(bytes.flip().duplicate());
        if ((int) crc.getValue() != file.crc32c()) {
            throw new CorruptRunException(file.name() + " has changed");
        }
        return bytes;
    }

    private void install(SnapshotManifest manifest, Map<String, ByteBuffer> files, Promises.Snapshot expected)
            throws IOException {
        try (SnapshotInstall install = follower.directory().install(LogProcess.SHARD, manifest)) {
            while (install.next().isPresent()) {
                install.write(0, files.get(install.next().get().name()));
            }
            follower.closeLog();
            follower.promises.onInstalling(
                    expected, follower.directory().path().resolve("shards/" + LogProcess.SHARD + ".install"));
            install.finish();
        }
        follower.openLog();
        run.tally().count("snapshots installed");
    }
}
