package io.braid.simulation.live;

import io.braid.broker.reader.Page;
import io.braid.broker.reader.Subscription;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Position;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.ledger.Reader;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.ledger.Write;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/** Follows a topic or one of its keys. It stalls, returns pages, and resumes on other nodes with nothing but its positions. */
final class LiveReader extends Actor {
    private final String name;
    private final TopicHistory topic;
    private final Optional<String> key;
    private final SeededRandom random;
    private final Reader oracle;
    private final Map<Integer, Position> positions = new TreeMap<>();

    LiveReader(Cluster cluster, Nodes nodes, String name, TopicHistory topic, Optional<String> key) {
        super(cluster);
        this.name = name;
        this.topic = topic;
        this.key = key;
        random = world.random(name);
        oracle = new Reader(
                cluster.ledger, name, true, write -> key.map(write.key::equals).orElse(true));
        world.spawn(name, () -> {
            while (true) {
                nodes.visit(name, random, this::follow);
            }
        });
    }

    private void follow(Nodes.Visit visit) throws Exception {
        Optional<TopicImage> found =
                visit.image().topic(topic.name).filter(known -> known.partitionCount() >= positions.size());
        if (found.isEmpty()) {
            return;
        }
        IntStream.range(0, found.get().partitionCount())
                .forEach(partition -> positions.putIfAbsent(partition, Position.at(0)));
        long untilMs = world.nowMs() + random.between(100, 8_000);
        try (Subscription subscription = visit.call(() -> CompletableFuture.completedFuture(
                visit.reader().subscribe(Nodes.CALLER, visit.loop(), found.get(), positions, key.map(Utils::utf8))))) {
            // After the faults, a subscription must recover without the help of a reconnect.
            while (topic.partitions <= positions.size() && (world.nowMs() < untilMs || !world.isWriting())) {
                Optional<Page> page = visit.call(() -> subscription.next(1_000));
                boolean rejects = page.isPresent() && random.oneIn(20);
                page.filter(any -> !rejects).ifPresent(this::onPage);
                if (world.isWriting() && random.oneIn(50)) {
                    Thread.sleep(random.between(1, 1_500));
                }
                positions.putAll(visit.call(() -> {
                    page.filter(any -> rejects).ifPresent(subscription::putBack);
                    return CompletableFuture.completedFuture(subscription.positions());
                }));
            }
        } catch (ExecutionException e) {
            if (!isRealCorruption(e.getCause())) {
                throw e;
            }
            world.tally.count("live streams ended by corruption");
        }
    }

    /** A stream ends at a corrupt batch of the only in-sync replica. The reader resumes at its position, so it must still get that batch. */
    private boolean isRealCorruption(Throwable failure) {
        return failure instanceof CorruptRecordException && cluster.recordsCorrupted;
    }

    private void onPage(Page page) {
        world.check(
                !page.truncated() && (!page.overtaken() || page.from() <= topic.maxLogStart(page.partition())),
                "only a log start moves a live reader",
                () -> name + " moved from " + page.requested() + " to " + page.from() + " in " + topic.name + "-"
                        + page.partition());
        for (Record record : page.records()) {
            Write write = oracle.onRecord(topic.name, page.partition(), record.offset(), Utils.utf8(record.value()));
            world.check(key.map(write.key::equals).orElse(true), "a reader receives only its key", write::toString);
            world.tally.count("live records received");
        }
        positions.put(page.partition(), page.nextPosition());
    }

    List<String> missing() {
        return oracle.missing(List.of(topic));
    }
}
