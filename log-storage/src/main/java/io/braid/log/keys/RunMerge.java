package io.braid.log.keys;

import io.braid.log.state.StateKey;
import io.braid.log.state.StateReader;
import io.braid.log.state.StateSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.Uuid;

/**
 * Merges runs. It collects whole pages from the input that is furthest behind and sorts them in bulk, which avoids a
 * comparison of all inputs for each entry. Owned by one thread; blocks.
 */
final class RunMerge implements AutoCloseable {
    private static final int CHUNK_ENTRIES = 8192;

    /** A position in one run. */
    private static final class Input {
        final StateReader reader;
        StateSource pages;
        /** The topic of the next page, or null at the end of the run. */
        Uuid topic;
        /** The last entry that was taken. All later ones of its topic are above it. */
        long tag;

        long offset;

        Input(StateReader reader) {
            this.reader = reader;
        }

        void advance() throws IOException {
            pages = pages == null ? reader.scan(new StateKey()) : pages;
            boolean more = pages.next() && !KeyRun.isSummary(pages.key());
            topic = more ? new Uuid(pages.key().part(0), pages.key().part(1)) : null;
        }
    }

    private final List<Input> inputs = new ArrayList<>();
    private final List<KeyRun> runs;
    private final LiveEntries live;
    private final BooleanSupplier canceled;
    private final Entries chunk;

    RunMerge(List<KeyRun> runs, LiveEntries live, BooleanSupplier canceled) {
        this.runs = runs;
        this.live = live;
        this.canceled = canceled;
        this.chunk = new Entries(CHUNK_ENTRIES + (runs.size() + 1) * IndexPage.MAX_ENTRIES);
    }

    void writeTo(KeyRunWriter writer) throws IOException {
        for (KeyRun run : runs) {
            Input input = new Input(run.file.reader());
            inputs.add(input);
            input.advance();
        }
        for (Uuid topic = nextTopic(); topic != null; topic = nextTopic()) {
            mergeTopic(topic, writer);
        }
    }

    private Uuid nextTopic() {
        Uuid lowest = null;
        for (Input input : inputs) {
            input.tag = IndexPage.NO_TAG;
            if (input.topic != null && (lowest == null || TopicGaps.ID_ORDER.compare(input.topic, lowest) < 0)) {
                lowest = input.topic;
            }
        }
        return lowest;
    }

    private void mergeTopic(Uuid topic, KeyRunWriter writer) throws IOException {
        boolean keeps = live.enter(topic);
        for (Input input = furthestBehind(topic); input != null; input = furthestBehind(topic)) {
            if (canceled.getAsBoolean()) {
                throw OpenIndex.closedException();
            }
            if (chunk.size >= CHUNK_ENTRIES + runs.size() * IndexPage.MAX_ENTRIES) {
                // At most one page of each input is above this input's position, and stays.
                chunk.sort(0, chunk.size);
                int end = chunk.size;
                while (end > 0
                        && Entries.isBelow(input.tag, input.offset, chunk.tags[end - 1], chunk.offsets[end - 1])) {
                    end--;
                }
                writer.add(topic, chunk, 0, end);
                chunk.removeFirst(end);
            }
            IndexPage page = new IndexPage(input.pages.value().toArray());
            if (keeps) {
                live.copy(page, chunk);
            }
            input.tag = page.tag(page.size - 1);
            input.offset = page.offset(page.size - 1);
            input.advance();
        }
        chunk.sort(0, chunk.size);
        writer.add(topic, chunk, 0, chunk.size);
        chunk.size = 0;
    }

    private Input furthestBehind(Uuid topic) {
        Input lowest = null;
        for (Input input : inputs) {
            if (topic.equals(input.topic)
                    && (lowest == null || Entries.isBelow(input.tag, input.offset, lowest.tag, lowest.offset))) {
                lowest = input;
            }
        }
        return lowest;
    }

    @Override
    public void close() {
        inputs.forEach(input -> input.reader.close());
    }
}
