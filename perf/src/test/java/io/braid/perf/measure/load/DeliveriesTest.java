package io.braid.perf.measure.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.perf.measure.LatencyRecorder;
import org.junit.jupiter.api.Test;

class DeliveriesTest {
    private final RecordValues values = new RecordValues(RecordValues.MIN_BYTES);
    private final Deliveries deliveries = new Deliveries();

    @Test
    void duplicatesAndLaterRecordsDoNotHideAMissingRecord() {
        deliver(0, 0, 2, 3);
        assertThat(deliveries.hasAllBefore(1)).isTrue();
        assertThat(deliveries.hasAllBefore(3)).isFalse();

        deliver(1);
        assertThat(deliveries.hasAllBefore(4)).isTrue();
        assertThat(deliveries.hasAllBefore(5)).isFalse();
    }

    @Test
    void onlyTheFirstDeliveryOfAWorkloadRecordIsTimed() {
        LatencyRecorder latencies = new LatencyRecorder();
        deliver(0);
        deliveries.measureInto(latencies);

        deliver(0, 1);
        deliveries.onRecord("topic", 0, 0, new byte[1]);

        assertThat(latencies.count()).isEqualTo(1);
        assertThat(deliveries.duplicates()).isEqualTo(1);
    }

    private void deliver(long... sequences) {
        for (long sequence : sequences) {
            deliveries.onRecord("topic", 0, sequence, values.next(sequence, 0));
        }
    }
}
