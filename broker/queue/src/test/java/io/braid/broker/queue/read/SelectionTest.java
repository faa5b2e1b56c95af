package io.braid.broker.queue.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.AcquiredRange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SelectionTest {
    @Test
    void missingRecordsAreGapsAndUnreadOnesAreReturned() {
        Selection selection = new Selection(
                List.of(new AcquiredRange(0, 9, 1), new AcquiredRange(12, 19, 2), new AcquiredRange(30, 30, 1)));
        selection.onFound(2, 4);
        selection.onFound(6, 6);
        selection.onFound(7, 17);
        selection.onFull(15);
        List<Acknowledgement> corrections = new ArrayList<>();

        assertThat(selection.delivered(corrections))
                .containsExactly(new AcquiredRange(2, 4, 1), new AcquiredRange(6, 9, 1), new AcquiredRange(12, 14, 2));
        assertThat(corrections)
                .extracting(one -> one.type() + " " + one.firstOffset() + "-" + one.lastOffset())
                .containsExactly("GAP 0-1", "GAP 5-5", "RETURN 15-19", "RETURN 30-30");
    }
}
