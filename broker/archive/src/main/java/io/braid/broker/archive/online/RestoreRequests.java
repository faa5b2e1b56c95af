package io.braid.broker.archive.online;

import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.operator.EndRestoreRequest;
import io.braid.broker.operator.StartRestoreRequest;
import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.Restore;
import io.braid.image.RestoreProgress;
import io.braid.image.config.RestoreSpec;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;

/** Performs operators' requests. Rejects a request with an {@link ApiException}. Blocks. */
record RestoreRequests(RestoreNode node, RestoreDriver driver) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{0,249}");

    Restore start(RestoreAccess access, StartRestoreRequest request) throws IOException {
        RestoreSpec spec = request.spec();
        if (!Stream.of(spec.scope().name(), spec.target(), request.point()).allMatch(NAME.asMatchPredicate())) {
            throw new InvalidRequestException(
                    "a name is invalid; use up to 249 letters, digits, '.', '_' and '-', without wildcards");
        }
        access.requireStart(spec);
        requirePossible(spec, node.image());
        RestorePlanner planner = new RestorePlanner(node, spec);
        Optional<Restore> earlier = planner.earlier(request.point());
        if (earlier.filter(Restore::isRunning).isPresent()) {
            // Clearing the error makes the driver retry immediately.
            return earlier.get().error().isEmpty() || request.validateOnly()
                    ? earlier.get()
                    : change(earlier.get(), earlier.get().phase());
        }
        Optional<RestorePlanner.Plan> plan = planner.plan(request.point(), earlier);
        if (plan.isPresent() && !request.validateOnly()) {
            driver.start(plan.get());
        }
        return plan.map(RestorePlanner.Plan::restore).or(() -> earlier).orElseThrow();
    }

    private void requirePossible(RestoreSpec spec, ClusterImage image) {
        if (node.store().isEmpty()) {
            throw new InvalidRequestException(
                    "restores require an object store; set " + RemoteStorageKeys.URL + " on all brokers");
        }
        if (spec.onConflict() == RestoreSpec.OnConflict.REPLACE
                && !node.config().topics().deleteEnabled()) {
            throw Errors.TOPIC_DELETION_DISABLED.exception(
                    "delete.topic.enable is false; use --to instead of --replace");
        }
        for (int shardId : spec.shards()) {
            if (image.shard(shardId).isEmpty()) {
                throw new InvalidRequestException("shard " + shardId + " does not exist; see braid shards list");
            }
        }
    }

    Restore end(RestoreAccess access, EndRestoreRequest request) throws IOException {
        Restore restore = node.image().restores().all().stream()
                .filter(one -> one.name().equals(request.restore()))
                .findFirst()
                .orElseThrow(() -> new InvalidRequestException("no restore has this id; see braid topics restores"));
        if (request.cancel()) {
            if (restore.phase() == Restore.Phase.DONE) {
                throw new InvalidRequestException("the restore has finished; to undo it, delete its topics");
            }
            if (restore.isReplacing()) {
                return stopSwapping(restore);
            }
            return restore.isRunning() ? change(restore, Restore.Phase.CANCELING) : restore;
        }
        access.require(AclOperation.ALTER_CONFIGS, restore.spec().targetScope());
        if (node.image().restores().running().stream()
                .anyMatch(other ->
                        other.spec().targetScope().overlaps(restore.spec().targetScope()))) {
            throw new InvalidRequestException("a restore of these topics is running; wait for it to finish");
        }
        return restore.with(restore.phase(), restore.progress(), new RestoredTopics(node).resumeRetention(restore));
    }

    /** Keeps the topics that are not replaced yet, and completes the others, whose predecessors are already deleted. */
    private Restore stopSwapping(Restore restore) throws IOException {
        if (restore.phase() == Restore.Phase.FILLING || restore.error().isEmpty()) {
            throw new InvalidRequestException(
                    "the restore has all records and is already replacing topics; wait for it, or delete the new topics");
        }
        RestoreProgress progress = restore.spec().groups()
                ? restore.progress()
                        .withOmission(
                                "the restore was canceled, so groups may lack their offsets in the replaced topics")
                : restore.progress();
        return change(restore.with(restore.phase(), progress, ""), Restore.Phase.FILLING);
    }

    private Restore change(Restore restore, Restore.Phase phase) throws IOException {
        Restore changed = restore.with(phase, restore.progress(), "");
        node.submit(new Command.AlterRestore(changed, restore.driver()));
        return changed;
    }
}
