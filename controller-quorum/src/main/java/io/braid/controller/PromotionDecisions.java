package io.braid.controller;

import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.config.TopicScope;
import io.braid.image.config.TopicScopes;
import io.braid.image.link.MirrorState;
import io.braid.image.link.Promotion;
import io.braid.image.link.Promotion.Phase;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides one change to a link's promotions. The driver does the work, and these decisions keep it in order: no topic
 * becomes writable before every topic of its promotion has stopped. Promotions may be nested, so that an operator can
 * force one topic while the others wait; the outer promotion then waits for the inner one.
 */
final class PromotionDecisions {
    /** The number of completed promotions that a link keeps for their reports. */
    private static final int KEPT_REPORTS = 16;

    private final MirrorLink link;
    private final ClusterImage image;

    PromotionDecisions(MirrorLink link, ClusterImage image) {
        this.link = link;
        this.image = image;
    }

    Decision decide(MirrorChange change, long index) {
        if (change instanceof MirrorChange.Promote promote) {
            return start(promote.scope(), promote.force(), index);
        }
        if (change instanceof MirrorChange.CancelPromotion cancel) {
            return cancel(cancel.scope());
        }
        if (change instanceof MirrorChange.AdvancePromotion advance) {
            return current(advance.promotionId(), advance.step())
                    .filter(promotion -> mayAdvance(promotion, advance.phase()))
                    .map(promotion -> advance(promotion, advance.phase(), advance.report()))
                    .orElseGet(PromotionDecisions::stale);
        }
        if (change instanceof MirrorChange.SetAllStates set) {
            return current(set.promotionId(), set.step())
                    .filter(promotion -> set.state() == stateIn(promotion.phase())
                            && link.promotionWithin(promotion).isEmpty())
                    .map(promotion -> Decision.done(setAllStates(promotion.scope(), set.state())))
                    .orElseGet(PromotionDecisions::stale);
        }
        MirrorChange.SetTopicStates set = (MirrorChange.SetTopicStates) change;
        return current(set.promotionId(), set.step())
                .filter(promotion -> set.state() == stateIn(promotion.phase()))
                .map(promotion -> setStates(promotion, set))
                .orElseGet(PromotionDecisions::stale);
    }

    private Decision start(TopicScope scope, boolean force, long index) {
        if (link.promoted().contains(scope)) {
            return Decision.UNCHANGED;
        }
        if (!MirrorDecisions.isPrefix(scope.name())
                || link.scopes().stream().noneMatch(scope::overlaps)
                || (!scope.prefixed()
                        && image.topic(scope.name())
                                .filter(topic -> link.created(topic) || (force && byChange()))
                                .isEmpty())) {
            return Decision.rejected(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    "the link does not mirror "
                            + (MirrorDecisions.isPrefix(scope.name()) ? scope.describe() : "that name")
                            + "; to list its topics, run braid mirror status " + link.name());
        }
        if (link.paused() && !force) {
            return Decision.rejected(
                    Errors.POLICY_VIOLATION,
                    "the link is paused, so its topics cannot catch up; run braid mirror resume " + link.name()
                            + ", or add --force to promote them as they are");
        }
        Optional<Promotion> covering = inProgress()
                .filter(other -> other.scope().contains(scope))
                .filter(other -> other.scope().equals(scope) || other.forced() || other.phase() != Phase.WAITING)
                .findFirst();
        if (covering.isPresent() && !covering.get().scope().equals(scope)) {
            return force && !covering.get().forced()
                    ? Decision.rejected(
                            Errors.POLICY_VIOLATION,
                            "the promotion of " + covering.get().scope().describe()
                                    + " is already stopping its topics; wait for it, or force that promotion")
                    : Decision.done(List.of(), covering.get().id());
        }
        List<Promotion> all = new ArrayList<>(link.promotions());
        if (covering.isEmpty()) {
            long running = inProgress().count();
            if (running >= Limits.MAX_PROMOTIONS) {
                return Decision.rejected(
                        Errors.POLICY_VIOLATION,
                        "the link already has " + running + " promotions in progress; wait for one, or cancel one");
            }
            if (link.promoted().with(scope).scopes().size() + running > Limits.MAX_PROMOTED_SCOPES) {
                return Decision.rejected(
                        Errors.POLICY_VIOLATION,
                        "a link remembers at most " + Limits.MAX_PROMOTED_SCOPES
                                + " promoted topics and prefixes; promote a prefix that covers several of them");
            }
            all.add(new Promotion(index, scope, force, Phase.WAITING, 0, List.of()));
        }
        all.replaceAll(each -> force && !each.done() && scope.contains(each.scope()) ? each.force() : each);
        return changed(link.promoted(), all, covering.map(Promotion::id).orElse(index));
    }

    private Decision cancel(TopicScope scope) {
        List<Promotion> canceled =
                inProgress().filter(each -> scope.contains(each.scope())).toList();
        List<MetadataRecord> records = new ArrayList<>();
        for (Promotion each : canceled) {
            boolean stopping = each.phase() != Phase.WAITING || hasTopic(each, MirrorState.STOPPING);
            if (stopping && byChange() && !each.forced() && each.phase() != Phase.FINISHING) {
                records.addAll(setAllStates(each.scope(), MirrorState.MIRRORING));
            } else if (stopping) {
                return Decision.rejected(
                        Errors.POLICY_VIOLATION,
                        "the promotion of " + each.scope().describe()
                                + " is already stopping its topics; wait for it, or force it if the source is lost");
            }
        }
        List<Promotion> all = new ArrayList<>(link.promotions());
        all.removeAll(canceled);
        records.addAll(changed(link.promoted(), all, 0).records());
        return Decision.done(records, canceled.size());
    }

    private boolean byChange() {
        return ReplayRule.PROMOTION_BY_CHANGE.appliesAt(image.metadataVersion());
    }

    private List<MetadataRecord> setAllStates(TopicScope scope, MirrorState state) {
        return scope.prefixed()
                ? List.of(new MetadataRecord.MirrorStatesChanged(link.id(), scope.name(), state))
                : image.topic(scope.name()).filter(link::mirrors).stream()
                        .map(topic -> setState(topic, state))
                        .toList();
    }

    private static MetadataRecord setState(TopicImage topic, MirrorState state) {
        return new MetadataRecord.TopicMirrorChanged(
                topic.id(), topic.mirror().orElseThrow().withState(state));
    }

    private boolean mayAdvance(Promotion promotion, Phase to) {
        return switch (to) {
            case WAITING -> promotion.phase() == Phase.FENCING;
            case FENCING ->
                promotion.phase() == Phase.WAITING
                        && link.promotionWithin(promotion).isEmpty();
            case FINISHING -> promotion.phase() != Phase.WAITING && !hasTopic(promotion, MirrorState.MIRRORING);
            case DONE -> promotion.phase() == Phase.FINISHING && !hasTopic(promotion, MirrorState.STOPPING);
        };
    }

    private Decision advance(Promotion promotion, Phase to, List<String> report) {
        List<String> bounded = report.stream()
                .limit(Limits.MAX_REPORT_LINES)
                .map(line -> line.substring(0, Math.min(line.length(), Limits.MAX_REPORT_LINE)))
                .collect(Collectors.toCollection(ArrayList::new));
        if (report.size() > bounded.size()) {
            bounded.set(bounded.size() - 1, "further lines are omitted");
        }
        List<Promotion> all = new ArrayList<>(link.promotions());
        all.set(all.indexOf(promotion), promotion.next(to, bounded));
        List<Promotion> earlier =
                link.promotions().stream().filter(Promotion::done).toList();
        if (to == Phase.DONE && earlier.size() >= KEPT_REPORTS) {
            all.remove(earlier.get(0));
        }
        return changed(to == Phase.DONE ? link.promoted().with(promotion.scope()) : link.promoted(), all, 0);
    }

    /** Returns the state that a phase moves its topics to. */
    private static MirrorState stateIn(Phase phase) {
        return switch (phase) {
            case WAITING -> MirrorState.MIRRORING;
            case FENCING -> MirrorState.STOPPING;
            case FINISHING, DONE -> MirrorState.PROMOTED;
        };
    }

    private Decision setStates(Promotion promotion, MirrorChange.SetTopicStates set) {
        List<MetadataRecord> records = set.topicIds().stream()
                .distinct()
                .flatMap(id -> image.topic(id).stream())
                .filter(topic ->
                        link.mirrors(topic) && link.promotionOf(topic.name()).equals(Optional.of(promotion)))
                .filter(topic -> topic.mirror().orElseThrow().state() != set.state())
                .map(topic -> setState(topic, set.state()))
                .toList();
        return Decision.done(records, records.size());
    }

    private boolean hasTopic(Promotion promotion, MirrorState state) {
        return image.hasTopicWithShape(
                promotion.scope(),
                topic -> link.created(topic) && topic.mirror().orElseThrow().state() == state);
    }

    private Stream<Promotion> inProgress() {
        return link.promotions().stream().filter(promotion -> !promotion.done());
    }

    private Optional<Promotion> current(long id, int step) {
        return link.promotion(id).filter(promotion -> promotion.step() == step && !promotion.done());
    }

    private Decision changed(TopicScopes promoted, List<Promotion> promotions, long value) {
        MirrorLink now = link.withPromotions(promoted, promotions);
        return Decision.done(now.equals(link) ? List.of() : List.of(new MetadataRecord.MirrorLinkChanged(now)), value);
    }

    private static Decision stale() {
        return Decision.rejected(
                Errors.INVALID_UPDATE_VERSION, "the promotion or its topics have changed in the meantime");
    }
}
