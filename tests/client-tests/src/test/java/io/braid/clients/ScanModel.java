package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The records of a topic and a group's position in each partition, against which every delivery is checked. */
final class ScanModel {
    /** A written record. It is visible unless its transaction is open or aborted. */
    static final class Written {
        final String key;
        boolean visible;
        boolean aborted;

        Written(String key, boolean visible) {
            this.key = key;
            this.visible = visible;
        }
    }

    private final List<TreeMap<Long, Written>> logs = new ArrayList<>();
    private final long[] starts;
    private final long[] positions;
    private final boolean[] mayRepeat;

    ScanModel(int partitions) {
        IntStream.range(0, partitions).forEach(p -> logs.add(new TreeMap<>()));
        starts = new long[partitions];
        positions = new long[partitions];
        mayRepeat = new boolean[partitions];
    }

    void onWritten(int partition, long offset, Written record) {
        logs.get(partition).put(offset, record);
    }

    /** Returns the offset of a record that retention has kept, or the log start offset. */
    long anyOffset(int partition, Random random) {
        List<Long> kept =
                List.copyOf(logs.get(partition).tailMap(starts[partition]).keySet());
        return kept.isEmpty() ? starts[partition] : kept.get(random.nextInt(kept.size()));
    }

    void onDeleted(int partition, long below) {
        starts[partition] = below;
    }

    void onSeek(int partition, long offset) {
        positions[partition] = offset;
    }

    /** Allows the partition to restart anywhere, because its position may not have been committed. */
    void onLost(int partition) {
        mayRepeat[partition] = true;
    }

    void onDelivered(int partition, long offset) {
        assertThat(logs.get(partition).get(offset).visible)
                .as("visibility of %d@%d", partition, offset)
                .isTrue();
        checkPosition(partition, offset);
        mayRepeat[partition] = false;
        positions[partition] = offset + 1;
    }

    void checkPosition(int partition, long offset) {
        if (!mayRepeat[partition]) {
            assertThat(offset).as("position of partition %d", partition).isGreaterThanOrEqualTo(positions[partition]);
            assertThat(unread(partition, offset))
                    .as("records skipped before %d@%d", partition, offset)
                    .isEmpty();
        }
    }

    /** Returns the offsets below a limit that must still be delivered: neither deleted, aborted nor superseded. */
    List<Long> unread(int partition, long limit) {
        return required(partition, positions[partition], limit);
    }

    List<Long> required(int partition, long from, long limit) {
        Map<String, Long> latest = new HashMap<>();
        logs.get(partition).tailMap(Math.max(from, starts[partition])).forEach((offset, record) -> {
            if (!record.aborted) {
                latest.put(record.key, offset);
            }
        });
        return latest.values().stream()
                .filter(offset -> offset < limit)
                .sorted()
                .toList();
    }
}
