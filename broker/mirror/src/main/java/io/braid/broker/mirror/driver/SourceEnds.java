package io.braid.broker.mirror.driver;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.mirror.promote.PromotionCalls;
import io.braid.broker.mirror.promote.PromotionCalls.Partition;
import io.braid.broker.mirror.promote.PromotionCalls.SourceEnd;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.standby.SourceWatch;
import io.braid.broker.mirror.sync.SyncException;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.link.Promotion;
import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads the source's ends for the promotions of one link. A promotion queries the source itself, because the fetchers'
 * view of idle partitions may be old. Thread-safe; its state belongs to a thread that runs only while needed.
 */
final class SourceEnds implements AutoCloseable {
    /** The time for which a read is repeated, so that a forced promotion does not mistake an election for a lost source. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long BACKOFF_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final NodeRuntime runtime;
    private final ThreadPoolExecutor thread;

    private final PermittedLogins logins;
    private Optional<SourceLeaders> leaders = Optional.empty();
    /** The watch of each large promotion, by its id. */
    private final Map<Long, SourceWatch> watches = new HashMap<>();

    /** Implements {@link PromotionCalls#sourceChanges}. */
    CompletableFuture<Optional<List<TopicPartition>>> changes(MirrorLink link, Promotion promotion, boolean restart) {
        return CompletableFuture.supplyAsync(
                () -> {
                    if (restart) {
                        closeWatches(id -> id == promotion.id()
                                || link.promotion(id).map(Promotion::done).orElse(true));
                        SourceWatch.open(runtime, link, logins.settingsOf(link.source()))
                                .ifPresent(watch -> watches.put(promotion.id(), watch));
                    }
                    return Optional.ofNullable(watches.get(promotion.id()))
                            .flatMap(watch -> watch.read(promotion.scope(), restart))
                            .filter(changed -> restart || brokersAgree(link));
                },
                thread);
    }

    /** An isolated broker reports no changes. */
    private boolean brokersAgree(MirrorLink link) {
        try {
            leadersOf(link).requireAgreement();
            return true;
        } catch (SyncException e) {
            leadersOf(link).forgetMetadata();
            return false;
        }
    }

    private void closeWatches(LongPredicate promotions) {
        for (long id : List.copyOf(watches.keySet())) {
            if (promotions.test(id)) {
                watches.remove(id).close();
            }
        }
    }

    SourceEnds(NodeRuntime runtime, PermittedLogins logins) {
        this.runtime = runtime;
        this.logins = logins;
        this.thread = runtime.pool("braid-mirror-promotion", 1, 10, new LinkedBlockingQueue<>());
    }

    /** Implements {@link PromotionCalls#sourceEnds}. */
    CompletableFuture<List<SourceEnd>> read(MirrorLink link, List<Partition> partitions, List<CopyEnd> copies) {
        return CompletableFuture.supplyAsync(() -> readWithRetries(link, partitions, copies), thread);
    }

    private SourceLeaders leadersOf(MirrorLink link) {
        if (leaders.filter(open -> open.serves(link)).isEmpty()) {
            disconnect();
            leaders = Optional.of(new SourceLeaders(runtime, link, logins));
        }
        return leaders.get();
    }

    private List<SourceEnd> readWithRetries(MirrorLink link, List<Partition> partitions, List<CopyEnd> copies) {
        SourceLeaders source = leadersOf(link);
        long startNs = runtime.nowNs();
        while (true) {
            try {
                return readOnce(source, partitions, copies);
            } catch (SyncException e) {
                source.forgetMetadata();
                if (thread.isShutdown() || runtime.nowNs() - startNs > RETRY_NS) {
                    throw e;
                }
                LockSupport.parkNanos(BACKOFF_NS);
            }
        }
    }

    private static List<SourceEnd> readOnce(SourceLeaders source, List<Partition> partitions, List<CopyEnd> copies) {
        List<Optional<SourceLeaders.Route>> routes = source.find(partitions);
        Map<InetSocketAddress, List<LeaderEnds.Query>> byLeader = new LinkedHashMap<>();
        List<TopicPartition> names = new ArrayList<>();
        for (int i = 0; i < partitions.size(); i++) {
            TopicImage topic = partitions.get(i).topic();
            TopicPartition name =
                    new TopicPartition(topic.name(), partitions.get(i).index());
            CopyEnd copy = copies.get(i);
            names.add(name);
            routes.get(i)
                    .ifPresent(route -> byLeader.computeIfAbsent(route.leader(), leader -> new ArrayList<>())
                            .add(new LeaderEnds.Query(name, topic.sourceId(), route.leaderEpoch(), copy)));
        }
        Map<TopicPartition, SourceEnd> ends = new HashMap<>();
        byLeader.forEach((leader, queries) -> ends.putAll(source.endsAt(leader).read(queries)));
        return names.stream()
                .map(name -> ends.getOrDefault(name, SourceEnd.MISSING))
                .toList();
    }

    private void disconnect() {
        leaders.ifPresent(SourceLeaders::close);
        leaders = Optional.empty();
    }

    /** Closes the connections after the calls in progress, without waiting. */
    @Override
    public void close() {
        thread.execute(this::disconnect);
        thread.execute(() -> closeWatches(id -> true));
        thread.shutdown();
    }
}
