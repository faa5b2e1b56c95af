package io.braid.cli.mirror.verify;

import io.braid.image.Erasure;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.Record;

/**
 * Decides whether an erasure in either cluster can explain a missing record. Receipts have neither keys nor offsets, so
 * an erasure of keys explains every keyed record of its topic. Thread-safe.
 */
final class KnownErasures {
    private static final Set<String> SOURCE_HEADERS =
            Set.of(Erasure.LETTER_HEADERS + "topic", Erasure.LETTER_HEADERS + "origin");

    private final Supplier<List<Erasure.Request>> clusters;
    private volatile List<Erasure.Request> cached = List.of();

    KnownErasures(Supplier<List<Erasure.Request>> clusters) {
        this.clusters = clusters;
    }

    /** Queries the clusters before it returns false, because an erasure can start during the comparison. */
    boolean explain(String topic, Record record) {
        if (explain(cached, topic, record)) {
            return true;
        }
        List<Erasure.Request> current = clusters.get();
        cached = current;
        return explain(current, topic, record);
    }

    private static boolean explain(List<Erasure.Request> erasures, String topic, Record record) {
        List<String> letterSources = Arrays.stream(record.headers())
                .filter(header -> SOURCE_HEADERS.contains(header.key()) && header.value() != null)
                .map(header -> new String(header.value(), StandardCharsets.UTF_8))
                .toList();
        return erasures.stream()
                .anyMatch(erasure -> (erasure.keyCount() > 0
                                && record.hasKey()
                                && erasure.scope().contains(topic))
                        || letterSources.stream().anyMatch(erasure.scope()::contains));
    }
}
