package io.braid.controller;

import io.braid.image.ClusterImage;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.Erasures;
import io.braid.image.MetadataRecord;
import io.braid.image.MetadataRecord.ErasureProgressed;
import io.braid.image.Restore;
import io.braid.image.Standby;
import io.braid.image.TopicImage;
import io.braid.image.config.TopicScope;
import io.braid.image.receipt.ErasureStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Decides the changes of erasures and their receipts. */
public final class ErasureDecisions {
    public static final int MAX_KEYS = 100_000;
    public static final int MAX_KEY_BYTES = 1 << 20;
    public static final int MAX_UNFINISHED = 20_000;
    public static final int MAX_RECEIPTS = 10_000;
    public static final int MAX_STANDBYS = 64;

    /** The limit for all erasures, which holds about 800,000 keys. */
    public static final long MAX_BYTES = 64 << 20;

    public static final int TOPICS_PER_COMMAND = 5_000;

    private ErasureDecisions() {}

    static Decision alter(Command.AlterErasure command, ClusterImage image, long index) {
        Erasure next = command.erasure();
        Optional<Erasure> stored = image.erasures().get(next.id());
        if (!stored.map(Erasure::state).equals(command.previous())) {
            return Decision.rejected(
                    Errors.INVALID_UPDATE_VERSION, "the erasure has changed meanwhile; see braid erasures");
        }
        boolean advances = next.isActive() && !command.previous().equals(Optional.of(next.state()));
        boolean starts = next.isActive() && stored.filter(Erasure::isActive).isEmpty();
        Optional<String> problem = (stored.isEmpty() ? checkBudget(next, image.erasures()) : Optional.<String>empty())
                .or(() -> starts ? checkStart(next, image) : Optional.empty());
        if (problem.isPresent()) {
            return rejected(problem.get());
        }
        List<Uuid> doomed =
                starts ? doomed(next, image).limit(TOPICS_PER_COMMAND).toList() : List.of();
        List<MetadataRecord> records = new ArrayList<>();
        doomed.forEach(id -> records.add(new MetadataRecord.TopicDeleted(id)));
        records.addAll(MirrorDecisions.afterDeleting(Set.copyOf(doomed), image));
        if (doomed.size() < TOPICS_PER_COMMAND) {
            records.add(new MetadataRecord.ErasureChanged(advances ? started(next, index) : next));
            command.extent().map(MetadataRecord.ErasureMeasured::new).ifPresent(records::add);
        }
        return Decision.done(records, doomed.size());
    }

    private static Erasure started(Erasure erasure, long index) {
        return erasure.with(
                        erasure.state(),
                        erasure.targets().stream()
                                .filter(target -> target.kind() != ErasureTarget.Kind.COPY)
                                .toList())
                .at(index);
    }

    /** A cluster restore has already omitted the erased topics, and their names may be in use again. */
    private static Stream<Uuid> doomed(Erasure erasure, ClusterImage image) {
        if (erasure.erasesTopics() && erasure.origin().equals(Erasure.Origin.LOCAL)) {
            return image.topicsAfter(erasure.scope(), "").stream()
                    .filter(erasure::covers)
                    .map(TopicImage::id);
        }
        return erasure.targets().stream()
                .filter(target -> target.kind() == ErasureTarget.Kind.COPY)
                .map(ErasureTarget::topicId)
                .filter(image::hasTopic);
    }

    private static Optional<String> checkBudget(Erasure added, Erasures erasures) {
        if (erasures.unfinished() >= MAX_UNFINISHED) {
            return Optional.of("the cluster has reached its limit of " + MAX_UNFINISHED
                    + " unfinished erasures; wait for some to complete, and erase many keys with one request");
        }
        return erasures.bytes() + added.bytes() > MAX_BYTES
                ? Optional.of("the cluster's erasures would exceed their limit of " + MAX_BYTES
                        + " bytes; wait for some to complete")
                : Optional.empty();
    }

    /** Returns the reason why an erasure cannot start now, because a restore or a link would bring its records back. */
    public static Optional<String> checkStart(Erasure erasure, ClusterImage image) {
        TopicScope scope = erasure.scope();
        for (Restore restore : image.restores().running()) {
            if (restore.spec().scope().overlaps(scope)
                    || restore.spec().targetScope().overlaps(scope)) {
                return Optional.of("the restore of " + restore.spec().describe()
                        + " is running; wait for it, or run braid topics restores --cancel " + restore.name());
            }
        }
        if (!erasure.origin().equals(Erasure.Origin.LOCAL)) {
            return Optional.empty();
        }
        if (!erasure.erasesTopics()
                && image.topic(scope.name())
                        .filter(topic -> erasure.target(topic.id()).isEmpty())
                        .isPresent()) {
            return Optional.of(scope.describe() + " was created during the request; try again");
        }
        boolean copied = image.hasTopicWithShape(scope, topic -> topic.isMirrored() && !topic.isOrphanedCopy());
        return copied
                ? Optional.of("a mirror link copies " + scope.describe()
                        + "; erase at the link's source, or promote the copy first")
                : Optional.empty();
    }

    static Decision report(Command.ReportErasures command, ClusterImage image) {
        Erasures erasures = image.erasures();
        List<MetadataRecord> records = new ArrayList<>();
        int completed = 0;
        for (ErasureProgressed report : command.reports()) {
            Erasure erasure = erasures.get(report.id()).orElse(null);
            if (erasure != null && erasure.state() == command.state() && !erasure.isFinished()) {
                // A late report must not undo an operator's decision.
                List<ErasureStep> steps = report.steps().stream()
                        .filter(step -> !step.isPending()
                                || erasure.step(step.location())
                                        .filter(ErasureStep::isAbandoned)
                                        .isEmpty())
                        .toList();
                boolean complete = report.complete() && isComplete(erasure.withSteps(steps, false), erasures);
                records.add(new ErasureProgressed(report.id(), steps, complete));
                completed += complete ? 1 : 0;
            }
        }
        List<Erasure> receipts =
                erasures.all().stream().filter(Erasure::isFinished).toList();
        receipts.stream()
                .limit(Math.max(0, receipts.size() + completed - MAX_RECEIPTS))
                .forEach(old -> records.add(new MetadataRecord.ErasureRemoved(old.id())));
        return Decision.done(records);
    }

    /** A standby may have registered since the sender's check. */
    private static boolean isComplete(Erasure erasure, Erasures erasures) {
        return erasure.state() == Erasure.State.RUNNING
                && erasure.steps().stream().noneMatch(ErasureStep::isPending)
                && erasures.standbys().stream()
                        .allMatch(standby -> !standby.copies(erasure) || erasure.hasEnded(standby.location()));
    }

    static Decision alter(Standby standby, ClusterImage image) {
        List<Standby> standbys = new ArrayList<>(image.erasures().standbys());
        standbys.removeIf(other -> other.location().equals(standby.location()));
        if (!standby.scopes().isEmpty()) {
            standbys.add(standby);
        }
        return standbys.size() > MAX_STANDBYS
                ? rejected("the cluster has reached its limit of " + MAX_STANDBYS
                        + " standbys; remove a former one with braid erasures --abandon")
                : Decision.done(List.of(new MetadataRecord.StandbysChanged(List.copyOf(standbys))));
    }

    private static Decision rejected(String message) {
        return Decision.rejected(Errors.POLICY_VIOLATION, message);
    }
}
