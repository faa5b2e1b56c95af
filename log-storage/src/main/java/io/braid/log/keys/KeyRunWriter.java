package io.braid.log.keys;

import io.braid.log.state.StateRuns;
import io.braid.log.state.StateValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** Packs sorted entries into the pages of a {@link KeyRun}, and drops duplicates. Owned by one thread; blocks. */
final class KeyRunWriter {
    private static final int MAX_SAMPLES = 64;

    /** Provides the entries of a run. */
    @FunctionalInterface
    interface Contents {
        void writeTo(KeyRunWriter writer) throws IOException;
    }

    private final StateRuns.Appender out;
    private final Entries page = new Entries(IndexPage.MAX_ENTRIES);
    private final byte[] encoded = new byte[IndexPage.MAX_BYTES];
    private final StateValue value = new StateValue();
    private final List<KeyRun.Sample> samples = new ArrayList<>();
    private Uuid topic = Uuid.ZERO_UUID;
    private long previousTag = IndexPage.NO_TAG;
    private long previousOffset;
    private long entries;
    private long sampleStride = 1;

    KeyRunWriter(StateRuns.Appender out) {
        this.out = out;
    }

    /** Adds a sorted range that follows all earlier entries. Topics must ascend by their unsigned ids. */
    void add(Uuid of, Entries sorted, int from, int to) throws IOException {
        if (!of.equals(topic)) {
            endPage(true);
            topic = of;
        }
        for (int i = from; i < to; i++) {
            long tag = sorted.tags[i];
            long offset = sorted.offsets[i];
            if (page.size > 0 && page.tags[page.size - 1] == tag && page.offsets[page.size - 1] == offset) {
                continue;
            }
            if (page.size == IndexPage.MAX_ENTRIES) {
                endPage(false);
            }
            page.tags[page.size] = tag;
            page.offsets[page.size++] = offset;
        }
    }

    private void endPage(boolean isLast) throws IOException {
        if (page.size == 0) {
            return;
        }
        int length = IndexPage.encode(page, previousTag, previousOffset, isLast, encoded);
        previousTag = isLast ? IndexPage.NO_TAG : page.tags[page.size - 1];
        previousOffset = isLast ? 0 : page.offsets[page.size - 1];
        out.add(
                isLast ? KeyRun.lastPageKey(topic) : KeyRun.pageKey(topic, previousTag, previousOffset),
                value.wrap(encoded, 0, length));
        sample();
        entries += page.size;
        page.size = 0;
    }

    /** Keeps evenly spaced entries, and doubles their distance whenever there are too many. */
    private void sample() {
        while (samples.size() * sampleStride < entries + page.size) {
            int row = (int) (samples.size() * sampleStride - entries);
            samples.add(new KeyRun.Sample(topic, Entries.partition(page.tags[row]), page.offsets[row]));
            if (samples.size() == MAX_SAMPLES) {
                for (int i = MAX_SAMPLES - 1; i > 0; i -= 2) {
                    samples.remove(i);
                }
                sampleStride *= 2;
            }
        }
    }

    void finish() throws IOException {
        endPage(true);
        StateValue summary = new StateValue().put(entries);
        for (KeyRun.Sample sample : samples) {
            summary.put(sample.topic().getMostSignificantBits())
                    .put(sample.topic().getLeastSignificantBits())
                    .put(sample.partition())
                    .put(sample.offset());
        }
        out.add(KeyRun.summaryKey(), summary);
    }
}
