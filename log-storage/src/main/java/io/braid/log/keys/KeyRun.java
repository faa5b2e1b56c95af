package io.braid.log.keys;

import io.braid.log.state.StateKey;
import io.braid.log.state.StateReader;
import io.braid.log.state.StateRuns;
import io.braid.log.state.StateValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * One file of the index: a state run whose values are {@link IndexPage}s. Runs have no order, because the index is the union
 * of their entries. Immutable, except for the fields of {@link IndexMerges}.
 *
 * <pre>
 * key (topic id, tag + 1, offset)    a page, named after its last entry
 * key (topic id, 2^64 - 2, 0)        a topic's last page, at which every seek within the topic ends
 * key of all ones                    varints: the number of entries, then samples of topic id, partition and offset
 * </pre>
 */
final class KeyRun {
    private static final long LAST_PAGE = -2;
    private static final long SUMMARY = -1;

    /** An entry that represents an equal share of the run, for estimating how much of it is obsolete. */
    record Sample(Uuid topic, int partition, long offset) {}

    final StateRuns file;
    final long entries;
    final List<Sample> samples = new ArrayList<>();

    /** All entries come from the log below this LSN. */
    final long endLsn;

    /** The share of entries that compaction has removed, and the compacted segments for which that was estimated. */
    double compactedShare;

    Object compactedAsOf;

    /** Takes ownership of the file. Blocks. */
    KeyRun(StateRuns file, long endLsn) throws IOException {
        this.file = file;
        this.endLsn = endLsn;
        try (StateReader reader = file.lookups()) {
            StateValue summary = reader.get(summaryKey());
            if (summary == null) {
                throw new IOException("run " + HexFormat.of().toHexDigits(id()) + " is not part of a key index");
            }
            entries = summary.get();
            while (summary.remaining() > 0) {
                samples.add(new Sample(new Uuid(summary.get(), summary.get()), (int) summary.get(), summary.get()));
            }
        } catch (IOException | RuntimeException e) {
            file.release();
            throw e;
        }
    }

    long id() {
        return file.ids().get(0);
    }

    static StateKey summaryKey() {
        return new StateKey().set(SUMMARY, SUMMARY, SUMMARY, SUMMARY);
    }

    static boolean isSummary(StateKey key) {
        return key.part(2) == SUMMARY;
    }

    static StateKey pageKey(Uuid topic, long tag, long offset) {
        return new StateKey().set(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), tag + 1, offset);
    }

    static StateKey lastPageKey(Uuid topic) {
        return pageKey(topic, LAST_PAGE - 1, 0);
    }
}
