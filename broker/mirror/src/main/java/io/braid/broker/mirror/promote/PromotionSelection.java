package io.braid.broker.mirror.promote;

import io.braid.broker.mirror.promote.PromotionCalls.Partition;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.link.Promotion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Selects the partitions that a promotion compares. A large promotion first starts to watch the source, and then asks the
 * leaders for their unsettled copies. Every other partition equaled the source after the watch started, so it can differ only
 * if the watch or the metadata reports a change. After any doubt, all partitions are selected. Pure; one thread.
 */
final class PromotionSelection {
    private static final int MAX_PARTITIONS = 100_000;

    private final PromotionCalls calls;
    private final Stages stages;
    private final int pageSize;
    private final NavigableSet<TopicPartition> suspects =
            new TreeSet<>(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition));

    /** Whether the suspects are incomplete, so that all partitions are selected. */
    private boolean all = true;
    /** Whether a call for further suspects is in flight, or was abandoned. */
    private boolean calling;

    private ClusterImage image = ClusterImage.EMPTY;
    private MirrorLink link;
    private Promotion promotion;

    PromotionSelection(PromotionCalls calls, Stages stages, int pageSize) {
        this.calls = calls;
        this.stages = stages;
        this.pageSize = pageSize;
    }

    /** Selects the topics that have changed here. An election may have been unclean, and so may have changed any copy. */
    void follow(ClusterImage latest, MirrorLink latestLink, Promotion latestPromotion) {
        ClusterImage before = image;
        all = all || !latestLink.prefixes().equals(link.prefixes());
        image = latest;
        link = latestLink;
        promotion = latestPromotion;
        if (all || latest.version() == before.version()) {
            return;
        }
        ImageChanges changes = latest.changesSince(before);
        all = changes.shardsChanged().stream()
                .anyMatch(shard -> before.shard(shard.id())
                        .filter(old -> old.leaderEpoch() != shard.leaderEpoch())
                        .isPresent());
        changes.topicsCreated().forEach(this::add);
        changes.topicsChanged().stream()
                .filter(topic -> hasFaults(topic)
                        || topic.partitionCount()
                                > before.topic(topic.id()).orElseThrow().partitionCount())
                .forEach(this::add);
    }

    /** Returns whether the promotion is responsible for a topic. */
    boolean owns(TopicImage topic) {
        return link.mirrors(topic)
                && link.promotionOf(topic.name())
                        .filter(owner -> owner.id() == promotion.id())
                        .isPresent();
    }

    /** Returns the next page of selected partitions. */
    List<Partition> page(PromotionCursor cursor) {
        if (all || calling) {
            return cursor.partitions(image, promotion.scope(), this::owns, pageSize);
        }
        List<Partition> page = new ArrayList<>();
        Iterator<TopicPartition> rest = suspects.tailSet(new TopicPartition(cursor.topic(), cursor.nextPartition()))
                .iterator();
        while (page.size() < pageSize && rest.hasNext()) {
            TopicPartition next = rest.next();
            image.topic(next.topic())
                    .filter(topic -> owns(topic) && next.partition() >= 0 && next.partition() < topic.partitionCount())
                    .ifPresent(topic -> page.add(new Partition(topic, next.partition())));
        }
        return page;
    }

    boolean fitsOnePage() {
        return page(PromotionCursor.START).size() < pageSize;
    }

    // ---- stages

    /** Starts over by watching the source. Fetchers know nothing about stopped topics. */
    void watchSource(long timeoutMs, Consumer<String> onError) {
        suspects.clear();
        calling = false;
        all = !isLarge() || image.hasTopicWithShape(promotion.scope(), link::hasStopped);
        addFrom(() -> calls.sourceChanges(promotion, true), timeoutMs, onError);
    }

    /** Must follow {@link #watchSource} before the first comparison. */
    void addUnsettled() {
        addFaults();
        addFrom(() -> calls.unsettled(image, promotion.scope(), true), Stages.NO_TIMEOUT, error -> {});
    }

    void addSourceChanges(long timeoutMs) {
        all |= calling;
        addFrom(() -> calls.sourceChanges(promotion, false), timeoutMs, error -> {});
    }

    /** Narrows the selection to the partitions that matter without a source: active, stopped, or in a transaction. */
    void selectWithoutSource() {
        all = !isLarge();
        addFaults();
        addFrom(() -> calls.unsettled(image, promotion.scope(), false), Stages.NO_TIMEOUT, error -> {});
    }

    private boolean isLarge() {
        return PromotionCursor.START
                        .partitions(image, promotion.scope(), link::mirrors, pageSize + 1)
                        .size()
                > pageSize;
    }

    private void addFrom(
            Supplier<CompletableFuture<Optional<List<TopicPartition>>>> call,
            long timeoutMs,
            Consumer<String> onError) {
        if (all) {
            stages.next();
            return;
        }
        Consumer<Optional<List<TopicPartition>>> done = found -> {
            calling = false;
            all |= found.isEmpty();
            found.orElse(List.of()).forEach(this::add);
            stages.next();
        };
        calling = true;
        stages.await(call.get(), timeoutMs, done, error -> {
            onError.accept(error);
            done.accept(Optional.empty());
        });
    }

    private void addFaults() {
        if (!all && image.hasTopicWithShape(promotion.scope(), PromotionSelection::hasFaults)) {
            image.topicsAfter(promotion.scope(), "").stream()
                    .filter(PromotionSelection::hasFaults)
                    .forEach(this::add);
        }
    }

    private static boolean hasFaults(TopicImage topic) {
        return topic.mirror().filter(mirror -> !mirror.faults().isEmpty()).isPresent();
    }

    private void add(TopicImage topic) {
        if (link.mirrors(topic) && promotion.scope().contains(topic.name())) {
            for (int index = 0; index < topic.partitionCount() && !all; index++) {
                add(new TopicPartition(topic.name(), index));
            }
        }
    }

    private void add(TopicPartition partition) {
        all |= suspects.size() >= MAX_PARTITIONS;
        if (!all) {
            suspects.add(partition);
        }
    }
}
