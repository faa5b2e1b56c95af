package io.braid.broker.archive.online;

import io.braid.image.Restore;
import io.braid.image.TopicImage;
import io.braid.log.remote.RemoteWaits;
import java.io.IOException;
import java.util.List;
import java.util.SortedSet;

/**
 * One attempt to finish a restore: it creates the topics, stores the groups' offsets, and copies the records. Every step
 * continues from the state of the cluster, so attempts can fail, repeat and overlap. Owned by the driver's thread; blocks.
 */
final class RestoreAttempt {
    private final RestoreNode node;
    private final Restore restore;
    private final OpenPoint point;
    private final RestoreSender sender;
    private final PointCommits commits;
    private final RestoreReport report;

    RestoreAttempt(RestoreNode node, Restore restore, OpenPoint point, RestoreSender sender) {
        this.node = node;
        this.restore = restore;
        this.point = point;
        this.sender = sender;
        this.commits = new PointCommits(node, point);
        this.report = new RestoreReport(node, restore, point);
    }

    void run() throws IOException {
        if (restore.phase() == Restore.Phase.CREATING) {
            new RestoredTopics(node).create(select());
        }
        List<String> missingSchemas = new SchemaRestore(node, select()).run();
        RemoteWaits waits = RemoteWaits.allow(sender::isSuperseded);
        try (waits) {
            copy();
            if (sender.sawElection()) {
                copy(); // A sole replica may have lost acknowledged batches in a power failure.
            }
        }
        countTopics();
        missingSchemas.forEach(report::omit);
        select().forEachMovedAway(this::omitMoved);
        node.release(restore);
        report.store(Restore.Phase.DONE);
    }

    private void copy() throws IOException {
        TopicSelection selection = select();
        List<Integer> offsetShards = OffsetRestore.shards(selection);
        SortedSet<Integer> recordShards = selection.sourceShards();
        report.onPassStarted(offsetShards.size() + recordShards.size());
        for (int shardId : offsetShards) {
            new OffsetRestore(node, point, selection, commits, sender, report).run(shardId);
            report.onShardDone();
        }
        report.store(Restore.Phase.COPYING);
        for (int shardId : recordShards) {
            new RecordRestore(node, point, selection, commits, sender, report).run(shardId);
            report.onShardDone();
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
