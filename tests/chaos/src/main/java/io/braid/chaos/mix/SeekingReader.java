package io.braid.chaos.mix;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Tails a view or topic, then seeks back in all partitions, polls a few times and resumes tailing. The checker relies
 * on it never seeking beyond the offsets that it has read.
 */
final class SeekingReader extends MixWorkload {

    /**
     * Parameters of a reader.
     *
     * @param fetchBytes the size limit of a fetch response
     * @param followMs the longest time between two backward seeks
     */
    record Style(String source, String isolation, int fetchBytes, int followMs) {}

    private final Style style;
    private final Map<TopicPartition, Long> furthest = new HashMap<>();

    SeekingReader(Route route, String name, Style style) {
        super(route, name);
        this.style = style;
    }

    @Override
    public void run() throws InterruptedException {
        Map<String, Object> settings = Map.of(
                "isolation.level", style.isolation(),
                "fetch.max.bytes", style.fetchBytes(),
                "max.partition.fetch.bytes", Math.min(style.fetchBytes(), 4_000),
                "fetch.max.wait.ms", Math.min(style.followMs(), 200));
        try (RecordingReader reader = new RecordingReader(clients, name, settings)) {
            reader.assign(style.source());
            while (!stopping()) {
                follow(reader);
                reread(reader);
            }
        }
    }

    private void follow(RecordingReader reader) {
        reader.positions().keySet().forEach(partition -> reader.seek(partition, furthest.getOrDefault(partition, 0L)));
        long untilMs = history.nowMs() + random.nextInt(style.followMs());
        while (history.nowMs() < untilMs && !stopping()) {
            poll(reader);
        }
    }

    private void reread(RecordingReader reader) throws InterruptedException {
        // Offset 0 leads to the oldest records, which retention and compaction are removing.
        boolean fromStart = random.nextInt(4) > 0;
        reader.positions()
                .forEach(
                        (partition, position) -> reader.seek(partition, fromStart ? 0 : random.nextLong(position + 1)));
        history.event(name, "seek", Map.of());
        for (int polls = 1 + random.nextInt(4); polls > 0; polls--) {
            poll(reader);
        }
        Thread.sleep(20);
    }

    private void poll(RecordingReader reader) {
        reader.poll();
        reader.positions().forEach((partition, position) -> furthest.merge(partition, position, Math::max));
    }
}
