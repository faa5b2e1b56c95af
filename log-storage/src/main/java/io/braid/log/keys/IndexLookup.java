package io.braid.log.keys;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.state.CorruptStateException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.collections.IntArrayList;
import org.apache.kafka.common.Uuid;

/** Combines the candidates of all runs and tails. Owned by one thread. */
final class IndexLookup implements KeyLookup {
    private final Uuid topic;
    private final KeyHash hash;
    private final List<KeyTail> tails;
    private final List<RunLookup> runs = new ArrayList<>();
    private final boolean mayBlock;

    /** @throws SegmentDeletedException if a merge has closed one of the runs */
    IndexLookup(Uuid topic, KeyHash hash, List<KeyRun> all, List<KeyTail> tails, boolean mayBlock)
            throws SegmentDeletedException {
        this.topic = topic;
        this.hash = hash;
        this.tails = tails;
        this.mayBlock = mayBlock;
        try {
            for (KeyRun run : all) {
                runs.add(new RunLookup(run, topic, mayBlock));
            }
        } catch (SegmentDeletedException e) {
            close();
            throw e;
        }
    }

    @Override
    public int[] partitions(byte[] key) throws IOException {
        long hashed = hash.of(key, 0, key.length);
        IntArrayList found = new IntArrayList();
        try {
            for (RunLookup run : runs) {
                run.addPartitions(hashed, found);
            }
        } catch (CorruptStateException e) {
            throw rebuilding();
        }
        for (KeyTail.Chain chain : chains(hashed)) {
            chain.addPartitions(found);
        }
        int[] sorted = found.toIntArray();
        Arrays.sort(sorted);
        int distinct = 0;
        for (int partition : sorted) {
            if (distinct == 0 || sorted[distinct - 1] != partition) {
                sorted[distinct++] = partition;
            }
        }
        return Arrays.copyOf(sorted, distinct);
    }

    @Override
    public Offsets ascending(byte[] key, int storedAs, long fromOffset) throws IOException {
        return offsets(key, storedAs, Math.max(0, fromOffset), true);
    }

    @Override
    public Offsets descending(byte[] key, int storedAs, long endOffset) throws IOException {
        return offsets(key, storedAs, Math.max(0, endOffset), false);
    }

    private Offsets offsets(byte[] key, int storedAs, long bound, boolean ascending) throws IOException {
        long hashed = hash.of(key, 0, key.length);
        long tag = Entries.tag(hashed, storedAs);
        List<Offsets> sources = new ArrayList<>();
        for (RunLookup run : runs) {
            sources.add(ascending ? run.ascending(tag, bound) : run.descending(tag, bound));
        }
        for (KeyTail.Chain chain : chains(hashed)) {
            sources.add(ascending ? chain.ascending(tag, bound) : chain.descending(tag, bound));
        }
        return new Union(sources, ascending);
    }

    private List<KeyTail.Chain> chains(long hashed) throws IOException {
        List<KeyTail.Chain> chains = new ArrayList<>(tails.size());
        for (KeyTail tail : tails) {
            KeyTail.Chain chain = tail.chain(topic, hashed, mayBlock);
            if (chain != null) {
                chains.add(chain);
            }
        }
        return chains;
    }

    /** The store has already reported the corruption, which starts a rebuild. */
    private static KeyIndexBuildingException rebuilding() {
        return new KeyIndexBuildingException(0);
    }

    @Override
    public void close() {
        runs.forEach(RunLookup::close);
    }

    /** Merges sources that may share offsets. A source advances only when the next result is requested. */
    private static final class Union implements Offsets {
        private static final long UNREAD = -2;

        private final List<Offsets> sources;
        private final boolean ascending;
        private final long[] heads;
        private long last = UNREAD;

        Union(List<Offsets> sources, boolean ascending) {
            this.sources = sources;
            this.ascending = ascending;
            this.heads = new long[sources.size()];
            Arrays.fill(heads, UNREAD);
        }

        @Override
        public long next() throws IOException {
            long best = END;
            try {
                for (int i = 0; i < heads.length && last != END; i++) {
                    heads[i] = heads[i] == last ? sources.get(i).next() : heads[i];
                    if (heads[i] != END && (best == END || (heads[i] < best) == ascending)) {
                        best = heads[i];
                    }
                }
            } catch (CorruptStateException e) {
                throw rebuilding();
            }
            last = best;
            return best;
        }
    }
}
