package io.braid.broker.archive.online;

import io.braid.broker.archive.point.Damage;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.archive.point.RestorePoints;
import io.braid.image.Erasure;
import io.braid.image.Restore;
import io.braid.image.RestoreProgress;
import io.braid.image.TopicImage;
import io.braid.image.config.RestoreSpec;
import io.braid.log.store.MeteredStore;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicExistsException;

/** Chooses the point for one request, and rejects a request that cannot succeed. Changes nothing. Owned by one thread; blocks. */
final class RestorePlanner {
    /** A restore that has not started. */
    record Plan(Restore restore, OpenPoint point) {}

    private final RestoreNode node;
    private final RestoreSpec spec;
    private final long id;
    private final MeteredStore store;
    private final RestorePoints points;

    RestorePlanner(RestoreNode node, RestoreSpec spec) {
        this.node = node;
        this.spec = spec;
        this.id = node.runtime().randomUuid().getLeastSignificantBits() | 1;
        this.store = new MeteredStore(node.runtime(), node.store().orElseThrow());
        this.points = new RestorePoints(node.runtime(), store, node.image().clusterId());
    }

    /** Returns the restore that an earlier request started, if it is running or all its topics still exist. */
    Optional<Restore> earlier(String pointName) throws IOException {
        String point = pointName.isEmpty() ? "" : points.resolve(pointName).name();
        return node.image().restores().all().stream()
                .filter(restore -> restore.spec().equals(spec) && (point.isEmpty() || point.equals(restore.point())))
                .filter(restore -> switch (restore.phase()) {
                    case CREATING, COPYING, SWAPPING, FILLING -> true;
                    case DONE ->
                        new RestoredTopics(node).createdBy(restore).count()
                                >= Math.max(1, restore.progress().topics());
                    case CANCELING, CANCELED -> false;
                })
                .reduce((older, newer) -> newer);
    }

    /** Returns empty if the request repeats a finished restore, and no further topic is missing. */
    Optional<Plan> plan(String pointName, Optional<Restore> finished) throws IOException {
        OpenPoint point = !pointName.isEmpty()
                ? load(points.resolve(pointName))
                : spec.shards().isEmpty()
                        ? newestWithTopics(finished.map(Restore::point).orElse(""))
                        : newestBeforeLoss();
        TopicSelection selection = select(point, RestoreProgress.planned(0, 0));
        int all = (int) selection.sources().count();
        int skipped = (int) selection.sources().filter(selection::skips).count();
        if (skipped == all && finished.isPresent()) {
            return Optional.empty();
        }
        if (all == 0 && !(spec.inPlace() && !OffsetRestore.shards(selection).isEmpty())) {
            rejectIfErased();
            throw new InvalidRequestException("restore point " + point.name() + " does not have " + spec.describe()
                    + "; choose another from braid backup list");
        }
        if (all > 0 && skipped == all) {
            throw new InvalidRequestException("nothing to restore, because the cluster already has "
                    + spec.targetScope().describe()
                    + "; for a copy from the restore point, choose another name with --to"
                    + (spec.onConflict() == RestoreSpec.OnConflict.REPLACE && !spec.renames()
                            ? "; --replace deletes only another topic that has taken the name, so to return to the"
                                    + " point, delete the topic first"
                            : ""));
        }
        selection.sources().filter(source -> !selection.skips(source)).forEach(source -> check(selection, source));
        new RestoredTopics(node).validate(selection);
        List<String> warnings = new ArrayList<>(checkDamage(point.point().id(), selection));
        long erased = point.image().topicsAfter(spec.scope(), "").stream()
                .filter(selection.erased())
                .count();
        if (erased > 0 && spec.shards().isEmpty()) {
            warnings.add("erased topics that are not restored: " + erased + "; see braid erasures");
        }
        return Optional.of(new Plan(
                select(point, RestoreProgress.planned(all - skipped, skipped, warnings))
                        .restore(),
                point));
    }

    /**
     * Rejects a replacement from shards with known damage. Other restores get a warning, because a damaged object may
     * hold none of their records, and they are the only way to find out.
     */
    private List<String> checkDamage(PointId point, TopicSelection selection) throws IOException {
        Set<Integer> needed = selection.shardsOf(source -> !selection.skips(source));
        needed.addAll(OffsetRestore.shards(selection));
        Optional<String> damage = Damage.marked(store, points.index(), point).stream()
                .filter(key -> PointId.shardOf(key).stream().allMatch(needed::contains))
                .findFirst()
                .map(key -> "restore point " + point.name() + " is damaged: " + key + " is missing or corrupt");
        if (damage.isPresent() && selection.sources().anyMatch(selection::needsStaging)) {
            throw new InvalidRequestException(damage.get()
                    + "; choose another with --point, try a copy with --to, or run braid backup verify after a repair");
        }
        return damage.map(problem -> problem + ", so the restore may get stuck").stream()
                .toList();
    }

    private void rejectIfErased() {
        for (Erasure erasure : node.image().erasures().active()) {
            if (erasure.erasesTopics() && erasure.scope().contains(spec.scope())) {
                throw new InvalidRequestException("erasure " + erasure.request().name() + " has erased "
                        + erasure.scope().describe() + ", which no restore can undo");
            }
        }
    }

    private static void check(TopicSelection selection, TopicImage source) {
        if (selection.isIncomplete(source)) {
            throw new InvalidRequestException(
                    "restore point " + selection.restore().point() + " was created during a restore of " + source.name()
                            + "; choose another with --point");
        }
        if (selection.targetOf(source) == TopicSelection.Target.CONFLICT && !selection.creates(source)) {
            throw new TopicExistsException(
                    "another topic now has the name " + selection.targetName(source)
                            + "; keep both with --to, delete it and its records with --replace, or omit it with --skip-existing");
        }
    }

    /**
     * Prefers a point with a deleted topic, because newer points may have only its automatically created successor.
     * A repeated request does not search beyond its earlier point.
     */
    private OpenPoint newestWithTopics(String earlierPoint) throws IOException {
        List<PointId> ids = points.ids().stream()
                .filter(point -> point.name().compareTo(earlierPoint) >= 0)
                .toList();
        OpenPoint newest = null;
        for (int i = ids.size() - 1; i >= 0; i--) {
            OpenPoint point = load(ids.get(i));
            TopicSelection selection = select(point, RestoreProgress.planned(0, 0));
            if (selection.sources().findAny().isEmpty() || selection.sources().anyMatch(selection::isIncomplete)) {
                continue;
            }
            if (selection.sources().anyMatch(source -> selection.isDeleted(source) && !selection.skips(source))) {
                if (spec.scope().prefixed()) {
                    requireNoEarlierDeletion(point, ids.subList(0, i));
                }
                return point;
            }
            newest = newest == null || point.name().equals(earlierPoint) ? point : newest;
        }
        if (newest == null) {
            rejectIfErased();
            throw new InvalidRequestException(
                    "no restore point has " + spec.scope().describe() + "; see braid backup list");
        }
        return newest;
    }

    /** One later, routine deletion would otherwise hide the deletion that the operator wants to undo. */
    private void requireNoEarlierDeletion(OpenPoint chosen, List<PointId> older) throws IOException {
        for (int i = older.size() - 1; i >= 0; i--) {
            TopicSelection selection = select(load(older.get(i)), RestoreProgress.planned(0, 0));
            long missing = selection
                    .sources()
                    .filter(source -> selection.isDeleted(source) && !selection.skips(source))
                    .filter(source -> chosen.image().topic(source.id()).isEmpty())
                    .count();
            if (missing > 0) {
                throw new InvalidRequestException(
                        "the topics were deleted at different times: restore point " + chosen.name()
                                + " has the latest deletions, but lacks " + missing + " of the deleted topics in "
                                + older.get(i).name() + "; choose one with --point, or restore both, newest first");
            }
        }
    }

    private OpenPoint newestBeforeLoss() throws IOException {
        PointIndex index = node.backups().findLosses();
        List<PointId> found = spec.shards().stream()
                .flatMap(shard -> index.points().stream()
                        .filter(point -> index.has(point.lostKey(shard)))
                        .reduce((older, newer) -> newer)
                        .stream())
                .distinct()
                .toList();
        if (found.size() != 1) {
            throw new InvalidRequestException(
                    found.isEmpty()
                            ? "no restore point has records that these shards have lost; check that they have leaders, or choose a point with --point"
                            : "these shards were lost after different restore points; restore them separately");
        }
        return load(found.get(0));
    }

    private OpenPoint load(PointId point) throws IOException {
        try {
            return OpenPoint.load(store, point, node.metadata());
        } catch (StoreException e) {
            throw e.concernsOneObject()
                    ? new IOException(e.getMessage() + "; choose another restore point with --point", e)
                    : e;
        }
    }

    private TopicSelection select(OpenPoint point, RestoreProgress progress) {
        return new TopicSelection(
                new Restore(id, spec, point.name(), node.id(), Restore.Phase.CREATING, progress, ""),
                point.image(),
                node.image());
    }
}
