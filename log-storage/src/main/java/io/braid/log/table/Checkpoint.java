package io.braid.log.table;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.IntUnaryOperator;

/** The tables of a shard at one LSN, loaded from a file. The caller takes ownership of the tables. */
public final class Checkpoint {
    /**
     * The log position of a checkpoint.
     *
     * @param lsn the tables reflect the entries below this LSN, and recovery replays from it
     * @param firstUnindexedSegment the first segment that had no index file when the checkpoint was taken. The
     *     checkpoint stores each partition's newest segment below this ordinal. Recovery finds the partitions of later
     *     segments in their index files, or else by scanning the segments into an ActiveIndex. Apart from that, only
     *     entries at or above {@code lsn} change the tables
     * @param segment a hint: the segment that holds {@code lsn}
     * @param position a hint: the position of that entry in the segment
     */
    public record Position(long lsn, int firstUnindexedSegment, int segment, long position) {}

    /** The immutable input of {@link #write}. It is taken on the shard thread and may be written on any thread. */
    public record Snapshot(
            Position at,
            PartitionTableSnapshot partitions,
            ProducerSnapshot producers,
            TransactionSnapshot transactions,
            EpochTable epochs,
            long countedFrom) {}

    /**
     * The result of a read: the checkpoint, or the reason why it is invalid. Both are empty if the file does not exist.
     */
    public record Loaded(Optional<Checkpoint> checkpoint, Optional<String> corruption) {}

    private final Position at;
    private final LogTables tables;

    Checkpoint(Position at, LogTables tables) {
        this.at = at;
        this.tables = tables;
    }

    /** Takes a snapshot on the shard thread. Copies one reference per 256 rows. */
    public static Snapshot copyOf(Position at, LogTables tables) {
        return new Snapshot(
                at,
                tables.partitions.snapshot(),
                tables.producers.snapshot(),
                tables.transactions.snapshot(),
                tables.epochs.copy(),
                tables.countedFrom());
    }

    /**
     * Writes a checkpoint atomically (temporary file, fsync, rename, directory fsync). Any thread; blocks.
     *
     * @param newestBelow returns a row's newest segment below {@code firstUnindexedSegment}, or -1; called only for
     *     rows whose newest segment is not below it (see IndexSnapshot.newestBelow)
     * @return the file size in bytes
     */
    public static long write(Path file, Snapshot snapshot, IntUnaryOperator newestBelow) throws IOException {
        return new CheckpointWriter(snapshot, newestBelow).write(file);
    }

    /**
     * Reads a checkpoint into new tables. Invalid contents and read errors are both returned as corruption instead of
     * being thrown.
     */
    public static Loaded read(Path file, long producerMaxBytes, long producerSeed) {
        try {
            Checkpoint checkpoint = CheckpointReader.read(file, producerMaxBytes, producerSeed);
            return new Loaded(Optional.of(checkpoint), Optional.empty());
        } catch (NoSuchFileException e) {
            return new Loaded(Optional.empty(), Optional.empty());
        } catch (IOException e) {
            return new Loaded(Optional.empty(), Optional.of(String.valueOf(e.getMessage())));
        }
    }

    public Position at() {
        return at;
    }

    public LogTables tables() {
        return tables;
    }
}
