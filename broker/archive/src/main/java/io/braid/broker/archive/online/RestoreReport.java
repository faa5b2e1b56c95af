package io.braid.broker.archive.online;

import io.braid.controller.Command;
import io.braid.image.Restore;
import io.braid.image.RestoreProgress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Counts the work of an attempt, stores the totals in the metadata, and renews the point's hold. Owned by the driver's thread; blocks. */
final class RestoreReport {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long RENEWAL_NS = TimeUnit.HOURS.toNanos(1);
    private static final int MAX_EXAMPLES = 20;
    private static final int MAX_MESSAGE_LENGTH = 600;

    private final RestoreNode node;
    private final LongSupplier downloadedBytes;
    private final List<String> examples = new ArrayList<>();
    private Restore restore;
    private long storedNs;
    private long renewedNs;
    private int topics;
    private int skippedTopics;
    private int shards;
    private int shardsDone;
    private long copiedBytes;
    private long groupOffsets;
    private long omissions;

    RestoreReport(RestoreNode node, Restore restore, LongSupplier downloadedBytes) {
        this.node = node;
        this.restore = restore;
        this.downloadedBytes = downloadedBytes;
        this.storedNs = node.runtime().nowNs();
        this.renewedNs = node.runtime().nowNs();
        RestoreProgress stored = restore.progress();
        onTopics(stored.topics(), stored.skippedTopics());
        if (restore.phase() == Restore.Phase.FILLING) { // No later attempt repeats the work that these totals count.
            shards = stored.shards();
            shardsDone = stored.shardsDone();
            copiedBytes = stored.copiedBytes();
            groupOffsets = stored.groupOffsets();
            omissions = stored.omissions();
            examples.addAll(stored.examples());
        }
    }

    void onTopics(int wanted, int skipped) {
        topics = wanted;
        skippedTopics = skipped;
    }

    void onPassStarted(int shardCount) {
        shards = shardCount;
        shardsDone = 0;
        groupOffsets = 0;
        omissions = 0;
        examples.clear();
    }

    void onShardDone() throws IOException {
        shardsDone++;
        storeIfDue();
    }

    void onCopied(long bytes) throws IOException {
        copiedBytes += bytes;
        storeIfDue();
    }

    void onOffsets(int count) throws IOException {
        groupOffsets += count;
        storeIfDue();
    }

    /** Records a topic, partition or group that stays incomplete. */
    void omit(String description) {
        if (omissions++ < MAX_EXAMPLES) {
            examples.add(shorten(description));
        }
    }

    static String shorten(String message) {
        return message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH));
    }

    private void storeIfDue() throws IOException {
        if (node.runtime().nowNs() - renewedNs >= RENEWAL_NS) {
            node.hold(restore);
            renewedNs = node.runtime().nowNs();
        }
        if (node.runtime().nowNs() - storedNs >= INTERVAL_NS) {
            store(restore.phase());
        }
    }

    /** Advances the restore to at least this phase. Fails if the restore was canceled or has another driver. */
    void store(Restore.Phase phase) throws IOException {
        store(phase, "");
    }

    void store(Restore.Phase phase, String error) throws IOException {
        restore = restore.with(
                phase.compareTo(restore.phase()) > 0 ? phase : restore.phase(),
                new RestoreProgress(
                        topics,
                        skippedTopics,
                        shardsDone,
                        shards,
                        copiedBytes,
                        downloadedBytes.getAsLong(),
                        groupOffsets,
                        omissions,
                        examples),
                error);
        node.submit(new Command.AlterRestore(restore, node.id()));
        storedNs = node.runtime().nowNs();
    }
}
