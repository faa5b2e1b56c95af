package io.braid.simulation.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.client.ClientConfig;
import io.braid.client.ClusterClient;
import io.braid.client.KeyReads;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyList;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyResult;
import io.braid.simulation.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.UnknownServerException;

/** Reads by key as Braid's consumer does, and enters every page in the model. Used by one process. */
final class KeyClient {
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final ClusterClient client;
    private final SeededRandom random;

    /** The topics whose pages this client may receive. A name may have belonged to several. */
    private final List<KeyedTopic> topics;

    KeyClient(String bootstrap, List<KeyedTopic> topics, SeededRandom random) {
        this.topics = topics;
        this.random = random;
        client = ClusterClient.open(ClientConfig.builder(bootstrap)
                .requestTimeout(TIMEOUT)
                .autoCreateTopics(false)
                .watch(!random.oneIn(4))
                .build());
    }

    static KeyQuery history(KeyedTopic topic, String key) {
        return KeyQuery.history(topic.name, key.getBytes(UTF_8), Integer.MAX_VALUE);
    }

    static KeyQuery latest(KeyedTopic topic, List<String> keys) {
        return KeyQuery.latest(
                topic.name, keys.stream().map(key -> key.getBytes(UTF_8)).toList());
    }

    /** Returns a query with a random direction, start, partition and limits. */
    KeyQuery anyHistory(KeyedTopic topic, String key) {
        KeyQuery query = history(topic, key)
                .backward(random.nextBoolean())
                .withLimits(
                        random.pick(List.of(1, 5, 20, 1_000)),
                        random.oneIn(4) ? (int) random.between(1, 8_000) : KeyQuery.DEFAULT_MAX_BYTES);
        if (topic.writes(key).isEmpty()) {
            return query;
        }
        KeyedWrite write = random.pick(topic.writes(key));
        if (random.oneIn(3) && write.timestampMs >= 0) {
            query = query.fromTime(write.timestampMs + random.between(-1, 1));
        }
        return random.oneIn(8) && write.offset >= 0 ? query.inPartition(write.partition) : query;
    }

    /** Like {@link #read}, but the caller checks the result. */
    Optional<KeyResult> readUnchecked(KeyedTopic topic, KeyQuery query) throws InterruptedException {
        return await(topic, KeyReads.read(client, query, TIMEOUT));
    }

    /** Returns the page, or empty if the request failed. */
    Optional<KeyList> list(KeyedTopic topic, KeyListQuery query) throws InterruptedException {
        return await(topic, KeyReads.list(client, query, TIMEOUT));
    }

    private static <T> Optional<T> await(KeyedTopic topic, CompletableFuture<T> read) throws InterruptedException {
        try {
            return Optional.of(read.get());
        } catch (ExecutionException e) {
            topic.world.log("a read of " + topic.name + " failed: " + e.getCause());
            topic.check(
                    e.getCause() instanceof ApiException && !(e.getCause() instanceof UnknownServerException),
                    "a read by key fails only for a known cause",
                    () -> e.getCause().toString());
            topic.world.tally.count(
                    "key reads failed: " + e.getCause().getClass().getSimpleName());
            return Optional.empty();
        }
    }

    /** Returns the result, or empty if the read failed. */
    Optional<KeyResult> read(KeyedTopic topic, KeyQuery query) throws InterruptedException {
        Lag lag = Lag.of(topic);
        Optional<KeyPlacement> initial =
                topic.cluster.image().peekTopic(topic.id).map(TopicImage::keyPlacement);
        long startUs = topic.nowUs();
        KeyResult result = readUnchecked(topic, query).orElse(null);
        if (result == null) {
            return Optional.empty();
        }
        var read = new ReadCheck.Read(query, initial, result.placement(), startUs, topic.nowUs(), lag);
        for (int i = 0; i < result.pages().size(); i++) {
            KeyPage page = result.pages().get(i);
            String key = new String(query.keys().get(i), UTF_8);
            // The model of a re-created topic starts just after the topic, and before its first record.
            Optional<KeyedTopic> source = topics.stream()
                    .filter(each -> each.id.equals(page.next().topicId()))
                    .findFirst();
            topic.check(source.isPresent() || page.records().isEmpty(), "a new topic starts empty", page::toString);
            source.ifPresent(found -> found.checks.add(new ReadCheck(found, key, read, page)));
        }
        return Optional.of(result);
    }

    /** Reads until the history ends, a read fails, or a number of pages is reached. Returns the last page. */
    Optional<KeyPage> readPages(KeyedTopic topic, KeyQuery query, int maxPages) throws InterruptedException {
        Optional<KeyPage> page = read(topic, query).map(KeyResult::page);
        for (int i = 1; i < maxPages && page.isPresent() && page.get().more(); i++) {
            page = read(topic, query.from(page.get().next())).map(KeyResult::page);
        }
        return page;
    }
}
