package io.braid.broker.mirror.driver;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.link.MirrorActivity;
import io.braid.broker.mirror.promote.Promoter;
import io.braid.broker.mirror.promote.PromotionCalls;
import io.braid.broker.mirror.sync.LinkSync;
import io.braid.broker.mirror.sync.SyncNote;
import io.braid.broker.mirror.sync.SyncStatus;
import io.braid.broker.operator.DescribeMirrorsRequest;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.config.TopicScope;
import io.braid.image.link.Promotion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives one link: runs its synchronization, and connects its promoters to the cluster and the source. Owned by the driver
 * thread, except for {@link #activity}.
 */
final class LinkDriver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkDriver.class);

    private final Drivers.Node node;
    private final LinkSync sync;
    /** Schedules the next poll; may be called from any thread. */
    private final Runnable wake;

    private final Map<Long, Promoter> promoters = new TreeMap<>();
    private Optional<SourceEnds> sourceEnds = Optional.empty();
    private MirrorLink link;
    private volatile Map<Long, String> waitingFor = Map.of();

    LinkDriver(Drivers.Node node, MirrorLink link, Runnable wake) {
        this.node = node;
        this.link = link;
        this.wake = wake;
        this.sync = node.syncs().apply(link);
        LOG.info("event=mirror_driver_started link={}", link.name());
    }

    /** Advances the promotions, and returns whether any is in progress. */
    boolean poll(ClusterImage image, MirrorLink current, long nowMs) {
        current.promotions().stream()
                .filter(now -> !link.promotion(now.id()).map(Promotion::phase).equals(Optional.of(now.phase())))
                .forEach(this::log);
        link = current;
        promoters
                .keySet()
                .removeIf(id -> link.promotion(id).map(Promotion::done).orElse(true));
        Map<Long, String> obstacles = new TreeMap<>();
        for (Promotion promotion : link.promotions()) {
            if (!promotion.done()) {
                Promoter promoter = promoters.computeIfAbsent(
                        promotion.id(), id -> new Promoter(link.id(), id, new Calls(), node.quietMs()));
                promoter.poll(image, nowMs);
                obstacles.put(promotion.id(), promoter.waitingFor());
            }
        }
        waitingFor = obstacles;
        if (promoters.isEmpty()) {
            closeSourceEnds();
        }
        return !promoters.isEmpty();
    }

    private void log(Promotion promotion) {
        LOG.info(
                "event=mirror_promotion link={} topics=\"{}\" forced={} phase={} report_lines={}",
                link.name(),
                promotion.scope().describe(),
                promotion.forced(),
                promotion.phase(),
                promotion.report().size());
    }

    /** Returns the driver's part of the link's status. Thread-safe. */
    MirrorActivity activity() {
        SyncStatus status = sync.status();
        List<MirrorActivity.Note> notes = status.notes().stream()
                .map(note ->
                        new MirrorActivity.Note(note.kind().label(), note.subject(), note.message(), note.command()))
                .toList();
        return new MirrorActivity(
                MirrorActivity.IDLE.totals(),
                status.problems(),
                List.of(),
                Optional.of(new MirrorActivity.Driver(
                        status.topicsSyncedMs(), status.offsetsSyncedMs(), notes, status.omittedNotes(), waitingFor)));
    }

    private void closeSourceEnds() {
        sourceEnds.ifPresent(SourceEnds::close);
        sourceEnds = Optional.empty();
    }

    @Override
    public void close() {
        sync.close();
        closeSourceEnds();
        LOG.info("event=mirror_driver_stopped link={}", link.name());
    }

    private final class Calls implements PromotionCalls {
        @Override
        public CompletableFuture<CommandResult> submit(Command command) {
            return waking(node.metadata().submit(command));
        }

        @Override
        public CompletableFuture<List<SyncNote>> discover() {
            return waking(sync.discover());
        }

        @Override
        public CompletableFuture<List<CopyEnd>> copyEnds(
                ClusterImage image, List<Partition> partitions, boolean abort) {
            return waking(node.copyEnds().read(link.id(), image, partitions, abort));
        }

        @Override
        public CompletableFuture<List<SourceEnd>> sourceEnds(List<Partition> partitions, List<CopyEnd> copies) {
            return waking(source().read(link, partitions, copies));
        }

        @Override
        public CompletableFuture<Optional<List<TopicPartition>>> sourceChanges(Promotion promotion, boolean restart) {
            return waking(source().changes(link, promotion, restart));
        }

        @Override
        public CompletableFuture<Optional<List<TopicPartition>>> unsettled(
                ClusterImage image, TopicScope scope, boolean confirm) {
            return waking(node.unsettled().gather(link, image, scope, confirm));
        }

        private SourceEnds source() {
            sourceEnds = Optional.of(sourceEnds.orElseGet(() -> new SourceEnds(node.runtime(), node.logins())));
            return sourceEnds.get();
        }

        @Override
        public CompletableFuture<List<SyncNote>> finishOffsets(Predicate<String> topics) {
            return waking(sync.finishOffsets(topics));
        }

        @Override
        public CompletableFuture<MirrorActivity> activity() {
            return waking(node.activities().gather(link, DescribeMirrorsRequest.MAX_PARTITIONS));
        }

        @Override
        public CompletableFuture<Void> announce(ClusterImage image) {
            return waking(node.copyEnds().announce(link.id(), image));
        }

        private <T> CompletableFuture<T> waking(CompletableFuture<T> call) {
            var unused = call.whenComplete((value, failure) -> wake.run());
            return call;
        }
    }
}
