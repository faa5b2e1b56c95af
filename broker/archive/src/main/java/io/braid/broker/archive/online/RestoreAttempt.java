package io.braid.broker.archive.online;

import io.braid.image.Restore;
import io.braid.image.TopicImage;
import io.braid.log.remote.RemoteWaits;
import java.io.IOException;
import java.util.List;

/**
 * One attempt to finish a restore: it creates the topics, stores the groups' offsets, copies the records, and only then
 * replaces live topics. Every step continues from the state of the cluster, so attempts can fail, repeat and overlap. Owned
 * by the driver's thread; blocks.
 */
final class RestoreAttempt {
    /** Downloads the metadata of the restore point. */
    interface PointSource {
        OpenPoint open() throws IOException;
    }

    private final RestoreNode node;
    private final Restore restore;
    private final PointSource pointSource;
    private final RestoreSender sender;
    private final RestoredTopics topics;
    private final RestoreReport report;

    // Null until the point is open.
    private OpenPoint point;
    private PointCommits commits;

    RestoreAttempt(RestoreNode node, Restore restore, PointSource pointSource, RestoreSender sender) {
        this.node = node;
        this.restore = restore;
        this.pointSource = pointSource;
        this.sender = sender;
        this.topics = new RestoredTopics(node);
        this.report = new RestoreReport(
                node, restore, () -> point == null ? restore.progress().downloadedBytes() : point.downloadedBytes());
    }

    void run() throws IOException {
        RemoteWaits waits = RemoteWaits.allow(sender::isSuperseded);
        try (waits) {
            if (restore.phase() == Restore.Phase.FILLING || readPoint()) {
                fill();
            } else {
                node.release(restore);
                report.store(Restore.Phase.DONE);
            }
        }
    }

    /** Performs the steps that require the object store. Returns whether staged records remain to be copied. */
    private boolean readPoint() throws IOException {
        node.hold(restore);
        open();
        if (restore.phase() == Restore.Phase.CREATING) {
            topics.create(select());
        }
        List<String> missingSchemas = new SchemaRestore(node, select()).run();
        copy();
        if (sender.sawElection()) {
            copy(); // A sole replica may have lost acknowledged batches in a power failure.
        }
        boolean replaces =
                restore.isReplacing() || topics.staged(restore).findAny().isPresent();
        if (replaces) {
            swap();
        }
        countTopics();
        missingSchemas.forEach(report::omit);
        select().forEachMovedAway(this::omitMoved);
        return replaces;
    }

    private void open() throws IOException {
        if (point == null) {
            point = pointSource.open();
            commits = new PointCommits(node, point);
        }
    }

    private void copy() throws IOException {
        TopicSelection selection = select();
        List<Integer> offsetShards = OffsetRestore.shards(selection);
        report.onPassStarted(offsetShards.size() + selection.sourceShards().size());
        for (int shardId : offsetShards) {
            new OffsetRestore(node, point, selection, commits, sender, report, false).run(shardId);
            report.onShardDone();
        }
        report.store(Restore.Phase.COPYING);
        selection = select(); // A former driver may have created further topics until now.
        for (int shardId : selection.sourceShards()) {
            new RecordRestore(node, point, selection, commits, sender, report).run(shardId);
            report.onShardDone();
        }
    }

    /** Groups store offsets by topic name, so earlier commits would have overwritten the offsets in the live topics. */
    private void swap() throws IOException {
        report.store(Restore.Phase.SWAPPING);
        topics.swap(select());
        TopicSelection selection = select();
        for (int shardId : OffsetRestore.shards(selection)) {
            new OffsetRestore(node, point, selection, commits, sender, report, true).run(shardId);
        }
    }

    private void fill() throws IOException {
        report.store(Restore.Phase.FILLING);
        StagedCopy copy = new StagedCopy(node, restore, sender);
        copy.run();
        if (restore.phase() == Restore.Phase.FILLING || sender.sawElection()) {
            compareWithPoint();
            copy.run();
        }
        topics.staged(restore)
                .filter(staged -> !node.image().hasTopic(restore.twinOf(staged.id())))
                .forEach(
                        staged -> report.omit(
                                "the records in " + staged.name()
                                        + " were discarded, because the restore was canceled or the new topic was deleted; run the command again"));
        report.store(Restore.Phase.FILLING);
        topics.deleteStaged(restore);
        report.store(Restore.Phase.DONE, node.tryRelease(restore));
    }

    /** Copies any batches that a sole replica has lost in a power failure. Clients must not wait for an unavailable store. */
    private void compareWithPoint() {
        try {
            open();
            TopicSelection selection = select();
            for (int shardId : selection.sourceShards()) {
                new RecordRestore(node, point, selection, commits, sender, report).run(shardId);
            }
        } catch (IOException e) {
            report.omit("the restore was interrupted, and could not compare its topics with the restore point again: "
                    + RestoreNode.reason(e));
        }
    }

    private void countTopics() {
        TopicSelection selection = select();
        int skipped = (int) selection.sources().filter(selection::skips).count();
        report.onTopics((int) selection.sources().count() - skipped, skipped);
        selection
                .sources()
                .filter(source -> !selection.skips(source) && selection.targetOf(source) != TopicSelection.Target.OWN)
                .forEach(
                        source -> report.omit(
                                "the topic " + selection.targetName(source)
                                        + " was not restored, because a client created or deleted it meanwhile; run the command again"));
    }

    /** A move after the loss has copied none of the lost records, and the metadata does not record the time of a move. */
    private void omitMoved(TopicImage topic, int partition) {
        report.omit(topic.name() + "-" + partition
                + " has moved since the restore point; if it lacks records, run braid shards restore "
                + topic.shardOf(partition) + " --topic " + topic.name() + " --point " + point.name());
    }

    private TopicSelection select() {
        return new TopicSelection(restore, point.image(), node.image());
    }
}
