package io.braid.log.keys;

import io.braid.log.disk.IoTask;
import io.braid.protocol.invariant.Invariants;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Writes sorted entries as a {@link KeyRun}. Owned by one thread; blocks. */
final class KeyRunWriter implements AutoCloseable {
    /** The distance between checks of the free space. A smaller run has none, so expired runs leave even a full disk. */
    static final int CHECK_BYTES = 256 << 10;

    private static final int MAX_SAMPLES = 64;

    /** Provides the entries of a run. */
    @FunctionalInterface
    interface Contents {
        void writeTo(KeyRunWriter writer) throws IOException;
    }

    private final long id;
    private final OutputStream out;
    private final KeyHash hash;
    private final boolean keepsCopies;
    private final boolean compresses;
    private final IoTask spaceCheck;
    private final Block.Builder block;
    private final BlockFences.Builder directory = new BlockFences.Builder();
    private final List<KeyRun.Sample> samples = new ArrayList<>();
    private BlockFences.Builder group = new BlockFences.Builder();

    // The last entry.
    private final Bytes name = new Bytes();
    private int partition;
    private long offset;

    private long position;
    private int blocks;
    private long entries;
    private long plainBytes;
    private long minOffset = Long.MAX_VALUE;
    private long maxOffset;
    private long sampleStride = 1;

    KeyRunWriter(long id, OutputStream out, KeyHash hash, boolean keepsCopies, boolean compresses, IoTask spaceCheck) {
        this.id = id;
        this.out = out;
        this.hash = hash;
        this.keepsCopies = keepsCopies;
        this.compresses = compresses;
        this.spaceCheck = spaceCheck;
        this.block = new Block.Builder(compresses);
    }

    /** Adds an entry that follows all earlier ones. Its copy may be empty. */
    void add(
            byte[] names,
            int nameAt,
            int nameEnd,
            int inPartition,
            long atOffset,
            byte[] copies,
            int copyAt,
            int copyBytes)
            throws IOException {
        int order = Arrays.compareUnsigned(names, nameAt, nameEnd, name.array, 0, name.position);
        boolean newName = order != 0;
        Invariants.check(
                newName ? order > 0 : inPartition > partition || (inPartition == partition && atOffset >= offset),
                "a run's entries are sorted");
        if (newName) {
            name.position = 0;
            name.put(names, nameAt, nameEnd - nameAt);
        }
        if (newName || (block.isEmpty() && group.size() == 0)) {
            group.addToFilter(hash.wide(name.array, name.position));
        }
        int kept = keepsCopies || Names.hasReferences(names, nameAt, nameEnd) ? copyBytes : 0;
        block.add(name, newName, inPartition, newName || inPartition != partition ? -1 : offset, atOffset, kept)
                .put(copies, copyAt, kept);
        partition = inPartition;
        offset = atOffset;
        minOffset = Math.min(minOffset, offset);
        maxOffset = Math.max(maxOffset, offset);
        if (entries++ == samples.size() * sampleStride) {
            sample();
        }
        if (block.plainBytes() >= Block.TARGET_BYTES) {
            endBlock();
        }
    }

    /** Keeps evenly spaced entries, and doubles their distance whenever there are too many. */
    private void sample() {
        samples.add(new KeyRun.Sample(Names.topic(name.array, 0), partition, offset));
        if (samples.size() == MAX_SAMPLES) {
            for (int i = MAX_SAMPLES - 1; i > 0; i -= 2) {
                samples.remove(i);
            }
            sampleStride *= 2;
        }
    }

    private void endBlock() throws IOException {
        plainBytes += block.plainBytes();
        long start = position;
        group.add(start, write(block.finish()), name, partition, offset);
        block.clear();
        if (++blocks % KeyRun.BLOCKS_PER_GROUP == 0) {
            endGroup();
        }
    }

    private void endGroup() throws IOException {
        long start = position;
        directory.add(start, write(group.finish()), name, partition, offset);
        group = new BlockFences.Builder();
    }

    /** Writes a part and its CRC, and returns their length. */
    private int write(Bytes part) throws IOException {
        part.putFixed(KeyRun.crc(id, position, part.array, part.position), Integer.BYTES);
        if ((position + part.position) / CHECK_BYTES > position / CHECK_BYTES) {
            spaceCheck.run();
        }
        out.write(part.array, 0, part.position);
        position += part.position;
        return part.position;
    }

    void finish(KeyRun.Vintage vintage) throws IOException {
        if (!block.isEmpty()) {
            endBlock();
        }
        if (group.size() > 0) {
            endGroup();
        }
        Bytes summary = new Bytes()
                .put(compresses ? 1 : 0)
                .put(blocks)
                .put(entries)
                .put(plainBytes)
                .put(minOffset)
                .put(maxOffset)
                .put(vintage.doubts())
                .put(vintage.wallMs())
                .put(samples.size());
        for (KeyRun.Sample sample : samples) {
            summary.put(sample.topic().getMostSignificantBits())
                    .put(sample.topic().getLeastSignificantBits())
                    .put(sample.partition())
                    .put(sample.offset());
        }
        write(new Bytes()
                .putFixed(KeyRun.MAGIC, Long.BYTES)
                .putFixed(write(directory.finish()), Integer.BYTES)
                .putFixed(write(summary), Integer.BYTES));
    }

    @Override
    public void close() {
        block.close();
    }
}
