package io.braid.log.keys;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.state.CorruptStateException;
import io.braid.protocol.keys.KeyTerms;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.agrona.collections.IntArrayList;
import org.apache.kafka.common.Uuid;

/** Combines the candidates of all runs and tails. Owned by one thread. */
final class IndexLookup implements KeyLookup {
    private static final int CACHED_BLOCKS = 32;

    /** The work of searching one run or tail in memory, in bytes of records. */
    private static final int SOURCE_COST = 256;

    private static final int HASH_RUN_COST = 4 << 10;

    private final OpenIndex index;
    private final long purges;
    private final Uuid topic;

    /** Null in a lookup of keys. */
    private final byte[] header;

    private final List<KeyTail> tails = new ArrayList<>(2);
    private final List<RunLookup> runs = new ArrayList<>();
    private final List<HashRunLookup> hashRuns = new ArrayList<>();
    private final boolean mayBlock;

    @SuppressWarnings("serial") // never serialized
    private final Map<RunLookup.BlockId, Block> blocks = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<RunLookup.BlockId, Block> eldest) {
            return size() > CACHED_BLOCKS;
        }
    };

    /** @throws SegmentDeletedException if a merge has closed one of the runs */
    IndexLookup(OpenIndex index, OpenIndex.State state, Uuid topic, String header, boolean mayBlock)
            throws SegmentDeletedException {
        this.header = header.isEmpty() ? null : header.getBytes(StandardCharsets.UTF_8);
        this.index = index;
        this.purges = state.purges();
        this.topic = topic;
        for (KeyTail tail : state.tails()) {
            if (tail.hasTopic(topic)) {
                tails.add(tail);
            }
        }
        this.mayBlock = mayBlock;
        try {
            for (KeyRun run : state.runs()) {
                runs.add(new RunLookup(run, blocks, mayBlock));
            }
            for (HashRun run : state.hashRuns()) {
                hashRuns.add(new HashRunLookup(run, topic, mayBlock));
            }
        } catch (SegmentDeletedException e) {
            close();
            throw e;
        }
    }

    /** A name, which supplies its hash for the filters. Most steps of a listing need no hash. */
    private final class Term implements LongSupplier {
        final byte[] name;

        /** The key by which release 0.5.0 has indexed the term, or null. */
        private final byte[] key;

        private long wide;

        Term(byte space, byte[] term, byte[] key) {
            this.key = key;
            name = Names.of(topic, space, term);
        }

        @Override
        public long getAsLong() {
            wide = wide == 0 ? index.hash().wide(name, name.length) : wide;
            return wide;
        }

        long tailHash() {
            return index.hash().of(name, Names.TERM_AT, name.length - Names.TERM_AT);
        }

        List<HashRunLookup> hashRuns() {
            return key == null ? List.of() : hashRuns;
        }

        long keyHash() {
            return index.hash().of(key, 0, key.length);
        }
    }

    private List<Term> termsOfKey(byte[] key) {
        return List.of(new Term(Names.KEYS, KeyTerms.of(key), key));
    }

    private List<Term> terms(byte[] keyOrValue) {
        return header == null
                ? termsOfKey(keyOrValue)
                : List.of(
                        new Term(
                                Names.HEADERS,
                                Names.headerTerm(ByteBuffer.wrap(header), ByteBuffer.wrap(keyOrValue)),
                                null),
                        new Term(Names.ANY_HEADER, new byte[0], null));
    }

    private void addPartitions(Term term, IntArrayList found) throws IOException {
        try {
            for (RunLookup run : runs) {
                run.addPartitions(term.name, term, found);
            }
            for (HashRunLookup run : term.hashRuns()) {
                run.addPartitions(term.keyHash(), found);
            }
        } catch (CorruptStateException e) {
            throw rebuilding();
        }
        for (KeyTail tail : tails) {
            tail.chain(topic, term.tailHash(), mayBlock).addPartitions(found);
        }
    }

    @Override
    public int[] partitions(byte[] key) throws IOException {
        IntArrayList found = new IntArrayList();
        for (Term term : terms(key)) {
            addPartitions(term, found);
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
    public byte[] keyOf(byte[] term, LoggedKeys log) throws IOException {
        if (!KeyTerms.isLong(term.length)) {
            return term;
        }
        Term wanted = new Term(Names.KEYS, term, null);
        IntArrayList partitions = new IntArrayList();
        addPartitions(wanted, partitions);
        for (int storedAs : partitions.toIntArray()) {
            Union entries = offsets(List.of(wanted), storedAs, Long.MAX_VALUE, false);
            for (long offset = entries.next(); offset != END; offset = entries.next()) {
                byte[] referenced = entries.referencedKey();
                byte[] key = referenced == null ? log.keyAt(storedAs, offset) : referenced;
                if (key != null) {
                    return key;
                }
            }
        }
        return null;
    }

    @Override
    public Keys keys(byte[] prefix, byte[] from) throws IOException {
        if (!hashRuns.isEmpty()) {
            throw rebuilding();
        }
        NameMerge names = new NameMerge(
                runs, tails, Names.of(topic, Names.KEYS, prefix), Names.of(topic, Names.KEYS, from), mayBlock);
        return () -> {
            try {
                byte[] name = names.next();
                return name == null ? null : Arrays.copyOfRange(name, Names.TERM_AT, name.length);
            } catch (CorruptStateException e) {
                throw rebuilding();
            }
        };
    }

    @Override
    public boolean hasLater(byte[] key, int storedAs, long offset) throws IOException {
        return offsets(termsOfKey(key), storedAs, offset + 1, true).next() != END;
    }

    @Override
    public Offsets ascending(byte[] key, int storedAs, long fromOffset) {
        return withCopies(offsets(terms(key), storedAs, Math.max(0, fromOffset), true), storedAs);
    }

    @Override
    public Offsets descending(byte[] key, int storedAs, long endOffset) {
        return withCopies(offsets(terms(key), storedAs, Math.max(0, endOffset), false), storedAs);
    }

    private Offsets withCopies(Union entries, int storedAs) {
        return header == null ? entries : new Referenced(entries, storedAs);
    }

    private Union offsets(List<Term> terms, int storedAs, long bound, boolean ascending) {
        long unbounded = ascending ? 0 : Long.MAX_VALUE;
        byte[] name = terms.get(0).name;
        Union union = new Union(
                terms.size() * (tails.size() + runs.size()) + hashRuns.size(),
                ascending,
                !Names.hasReferences(name, 0, name.length));
        for (Term term : terms) {
            for (KeyTail tail : tails) {
                long hashed = term.tailHash();
                long tag = Tags.tag(hashed, storedAs);
                KeyTail.Chain chain = tail.chain(topic, hashed, mayBlock);
                union.add(
                        ascending ? chain.ascending(term.name, tag, bound) : chain.descending(term.name, tag, bound),
                        unbounded);
            }
            for (RunLookup lookup : runs) {
                KeyRun run = lookup.run;
                if (ascending ? run.maxOffset >= bound : run.minOffset < bound) {
                    union.add(
                            lookup.candidates(term.name, term, storedAs, bound, ascending),
                            ascending ? run.minOffset : run.maxOffset);
                }
            }
            for (HashRunLookup run : term.hashRuns()) {
                long keyTag = Tags.tag(term.keyHash(), storedAs);
                union.add(ascending ? run.ascending(keyTag, bound) : run.descending(keyTag, bound), unbounded);
            }
        }
        return union;
    }

    @Override
    public long takeCost() {
        long cost = (long) SOURCE_COST * (tails.size() + runs.size()) + (long) HASH_RUN_COST * hashRuns.size();
        for (RunLookup run : runs) {
            cost += run.takeCost();
        }
        return cost;
    }

    /** The store has already reported the corruption, which starts a rebuild. */
    private static KeyIndexBuildingException rebuilding() {
        return new KeyIndexBuildingException(0);
    }

    @Override
    public void close() {
        runs.forEach(RunLookup::close);
        hashRuns.forEach(HashRunLookup::close);
    }

    /** The candidates of a header, with the copies that are stored under their keys. */
    private final class Referenced implements Offsets {
        private final Union entries;
        private final int storedAs;
        private long resolved = END;
        private byte[] key;
        private RecordCopy copy;

        Referenced(Union entries, int storedAs) {
            this.entries = entries;
            this.storedAs = storedAs;
        }

        @Override
        public long next() throws IOException {
            return entries.next();
        }

        @Override
        public RecordCopy copy() throws IOException {
            long offset = entries.last;
            if (resolved != offset) {
                key = entries.referencedKey();
                Union ofKey = key == null ? null : offsets(termsOfKey(key), storedAs, offset + 1, false);
                copy = ofKey != null && ofKey.next() == offset ? ofKey.copy() : null;
                resolved = offset;
            }
            return index.purges() == purges ? copy : null;
        }

        @Override
        public byte[] recordKey() {
            return key;
        }
    }

    /** Merges sources that may share offsets. A source advances only when it may have the requested result. */
    private final class Union implements Offsets {
        private final Candidates[] sources;
        private final boolean ascending;
        private final boolean hasCopies;

        /** The current offset of each source, or a bound on its next one while it is stale. */
        private final long[] heads;

        private final boolean[] stale;
        private int size;
        private long last = END;

        Union(int capacity, boolean ascending, boolean hasCopies) {
            this.hasCopies = hasCopies;
            this.sources = new Candidates[capacity];
            this.ascending = ascending;
            this.heads = new long[capacity];
            this.stale = new boolean[capacity];
        }

        /** @param limit an offset that no candidate of the source precedes */
        void add(Candidates source, long limit) {
            sources[size] = source;
            heads[size] = limit;
            stale[size++] = true;
        }

        @Override
        public long next() throws IOException {
            for (int i = 0; i < size && last != END; i++) {
                stale[i] |= heads[i] == last;
            }
            int best = best();
            try {
                for (; best >= 0 && stale[best]; best = best()) {
                    heads[best] = sources[best].next();
                    stale[best] = false;
                }
            } catch (CorruptStateException e) {
                throw rebuilding();
            }
            last = best < 0 ? END : heads[best];
            return last;
        }

        /** Returns the source with the first head, and among equals a stale one. */
        private int best() {
            int best = -1;
            for (int i = 0; i < size; i++) {
                if (heads[i] != END
                        && (best < 0 || (heads[i] == heads[best] ? stale[i] : (heads[i] < heads[best]) == ascending))) {
                    best = i;
                }
            }
            return best;
        }

        byte[] referencedKey() throws IOException {
            try {
                return last == END ? null : sources[best()].referencedKey();
            } catch (CorruptStateException e) {
                throw rebuilding();
            }
        }

        @Override
        public byte[] recordKey() {
            return null;
        }

        @Override
        public RecordCopy copy() throws IOException {
            RecordCopy copy = null;
            try {
                for (int i = 0; hasCopies && i < size && copy == null && last != END; i++) {
                    copy = heads[i] == last ? sources[i].copy(index.doubts()) : null;
                }
            } catch (CorruptStateException e) {
                throw rebuilding();
            }
            // Readers stop hiding erased records once the erasure is complete, but this lookup keeps the old runs.
            return index.purges() == purges ? copy : null;
        }
    }
}
