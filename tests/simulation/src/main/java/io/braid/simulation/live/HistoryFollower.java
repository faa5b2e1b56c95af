package io.braid.simulation.live;

import io.braid.broker.reader.Page;
import io.braid.broker.reader.Subscription;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.cursor.Position;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyQuery;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.utils.Utils;

/** Alternates between a key's history and a live stream on any node, and passes only a cursor's text between them. */
final class HistoryFollower extends Actor {
    final String key;

    /** The offsets of the key's records, in the order of their arrival. */
    final List<Long> received = new ArrayList<>();

    private final byte[] bytes;
    private final SeededRandom random;
    private Optional<String> cursor = Optional.empty();

    HistoryFollower(Cluster cluster, Nodes nodes, String key) {
        super(cluster);
        this.key = key;
        bytes = Utils.utf8(key);
        String name = "history-follower-" + key;
        random = world.random(name);
        world.spawn(name, () -> {
            while (true) {
                nodes.visit(name, random, visit -> {
                    if (cursor.isEmpty() || random.nextBoolean()) {
                        load(visit);
                    } else {
                        follow(visit, Cursor.parse(cursor.get(), bytes));
                    }
                });
            }
        });
    }

    private void load(Nodes.Visit visit) throws Exception {
        KeyQuery all = KeyQuery.history(ProjectionWorkload.TOPIC, bytes, (int) random.between(1, 100));
        KeyQuery query = cursor.map(text -> all.from(Cursor.parse(text, bytes))).orElse(all);
        Optional<KeyPage> page = visit.call(() -> TransferClient.read(visit, query)
                .handle((result, failure) -> Optional.ofNullable(result).map(found -> found.page())));
        page.ifPresent(found -> {
            world.check(
                    !found.truncated() && !found.overtaken() && !found.erased(),
                    "a stream's position continues a history",
                    () -> key + " at " + query.position());
            found.records().forEach(record -> onRecord(record.offset()));
            cursor = Optional.of(found.next().toText(bytes));
        });
    }

    private void follow(Nodes.Visit visit, Cursor from) throws Exception {
        TopicImage topic = visit.image().topic(ProjectionWorkload.TOPIC).orElse(null);
        if (topic == null) {
            return;
        }
        int home = topic.keyPlacement().home(bytes);
        Position start = new Position(
                from.offsets().getOrDefault(home, 0L), from.epochs().getOrDefault(home, Position.NO_EPOCH));
        try (Subscription subscription = visit.call(() -> CompletableFuture.completedFuture(visit.reader()
                .subscribe(Nodes.CALLER, visit.loop(), topic, Map.of(home, start), Optional.of(bytes))))) {
            world.tally.count("histories followed");
            for (long untilMs = world.nowMs() + random.between(100, 3_000); world.nowMs() < untilMs; ) {
                visit.call(() -> subscription.next(500)).ifPresent(page -> onPage(page, from));
            }
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof CorruptRecordException && cluster.recordsCorrupted)) {
                throw e;
            }
        }
    }

    private void onPage(Page page, Cursor from) {
        world.check(
                !page.truncated() && !page.overtaken(),
                "a history's cursor continues a stream",
                () -> key + " moved from " + page.requested() + " to " + page.from());
        page.records().forEach(record -> onRecord(record.offset()));
        Position next = page.nextPosition();
        cursor = Optional.of(from.at(Map.of(page.partition(), next.offset()))
                .in(from.topicId(), next.hasEpoch() ? Map.of(page.partition(), next.epoch()) : Map.of())
                .toText(bytes));
    }

    private void onRecord(long offset) {
        world.check(
                received.isEmpty() || offset > received.get(received.size() - 1),
                "a history and its stream repeat no record",
                () -> key + " received offset " + offset + " after " + received);
        received.add(offset);
    }
}
