package io.braid.broker.http.topic;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.operations.RequestSender;
import io.braid.broker.operations.TopicSums;
import io.braid.image.TopicImage;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.page.TopicSum;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;

/**
 * Computes the record and byte totals of topics and prefixes with very many partitions. That takes longer than a
 * request may last, so the totals are computed on demand in the background, one range of partitions at a time with
 * pauses in between, and then cached. The first request receives no total. Thread-safe.
 */
final class LargeSums {
    private static final long FRESH_NS = TimeUnit.MINUTES.toNanos(2);
    private static final long PAUSE_MS = 50;
    private static final int MAX_KEPT = HttpLimits.MAX_PAGE_ELEMENTS;

    /**
     * Identifies a total.
     *
     * @param prefix the topic name prefix
     * @param end the exclusive end of the range, or {@link PartitionCursor#START} for no limit
     * @param topicId the id of a single topic, so that a later topic with the same name does not inherit its total;
     *     zero for a prefix
     * @param viewer the user and address whose permissions select the topics of a prefix; empty for a single topic
     */
    private record Key(String prefix, PartitionCursor from, PartitionCursor end, Uuid topicId, String viewer) {}

    private record CachedSum(TopicSum sum, long atNs) {}

    /** A cached total, with the time since its computation ended. */
    record AgedSum(TopicSum sum, long ageMs) {}

    private final Cluster cluster;
    private final Map<Key, CachedSum> known = new LinkedHashMap<>(16, 0.75f, true) { // guarded by this, as is busy
                private static final long serialVersionUID = 1L;

                @Override
                protected boolean removeEldestEntry(Map.Entry<Key, CachedSum> eldest) {
                    return size() > MAX_KEPT;
                }
            };
    private boolean busy;

    LargeSums(Cluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns the cached totals by topic name or prefix, and starts to compute all that are missing or outdated. The
     * total of a prefix counts only the topics that the client may see.
     */
    Map<String, AgedSum> of(Client client, List<String> topics, List<String> prefixes) {
        String viewer = client.caller().principal() + "@"
                + client.caller().remoteAddress().getAddress();
        List<Key> subjects = new ArrayList<>();
        for (String name : topics) {
            Uuid topicId = cluster.image().topic(name).map(TopicImage::id).orElse(Uuid.ZERO_UUID);
            subjects.add(new Key(name, new PartitionCursor(name, 0), new PartitionCursor(name + '\0', 0), topicId, ""));
        }
        for (String prefix : prefixes) {
            subjects.add(new Key(prefix, PartitionCursor.START, PartitionCursor.START, Uuid.ZERO_UUID, viewer));
        }
        return of(client, subjects);
    }

    Optional<AgedSum> ofTopic(Client client, String name) {
        return Optional.ofNullable(of(client, List.of(name), List.of()).get(name));
    }

    private synchronized Map<String, AgedSum> of(Client client, List<Key> subjects) {
        Map<String, AgedSum> sums = new HashMap<>();
        List<Key> due = new ArrayList<>();
        for (Key subject : subjects) {
            CachedSum last = known.get(subject);
            if (last != null) {
                long ageMs = TimeUnit.NANOSECONDS.toMillis(client.runtime().nowNs() - last.atNs());
                sums.put(subject.prefix(), new AgedSum(last.sum(), ageMs));
            }
            if (last == null || client.runtime().nowNs() - last.atNs() > FRESH_NS) {
                due.add(subject);
            }
        }
        if (!busy && !due.isEmpty()) {
            busy = true;
            compute(client.fork(), due.iterator());
        }
        return sums;
    }

    /** Computes one total after another, and then closes the client. A failure leaves the rest to a later request. */
    private void compute(Client client, Iterator<Key> due) {
        Key subject = due.next();
        var unused = add(client, subject, subject.from(), TopicSum.none(subject.prefix()))
                .whenComplete((sum, failure) -> {
                    boolean more = sum != null && due.hasNext();
                    store(subject, Optional.ofNullable(sum), more);
                    if (more) {
                        var unusedNext = client.pause(PAUSE_MS).thenRun(() -> compute(client, due));
                    } else {
                        client.close();
                    }
                });
    }

    private synchronized void store(Key subject, Optional<TopicSum> sum, boolean more) {
        busy = more;
        sum.ifPresent(found -> known.put(
                subject, new CachedSum(found, cluster.metadata().runtime().nowNs())));
    }

    private CompletableFuture<TopicSum> add(Client client, Key subject, PartitionCursor from, TopicSum before) {
        List<RequestSender> brokers = new ArrayList<>(List.of(client.broker(cluster.nodeId())));
        cluster.image().brokers().stream()
                .filter(broker -> !broker.fenced() && broker.id() != cluster.nodeId())
                .forEach(broker -> brokers.add(client.broker(broker.id())));
        return new TopicSums(subject.prefix(), "", true)
                .range(brokers, from, subject.end())
                .thenCompose(range -> {
                    TopicSum sum = range.sums().stream().reduce(before, TopicSum::plus);
                    return range.next().isStart()
                            ? CompletableFuture.completedFuture(sum)
                            : client.pause(PAUSE_MS).thenCompose(waited -> add(client, subject, range.next(), sum));
                });
    }
}
