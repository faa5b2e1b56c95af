package io.braid.broker.http.record;

import io.braid.broker.http.api.HttpError;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.scan.ShardPosition;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The position of a scan, whose size depends on the number of shards instead of partitions. Clients see an opaque
 * string. Immutable.
 *
 * @param shards a shard that is missing is read from its start
 * @param moved the next offset of each moved partition, because scans omit these
 * @param fromMs the timestamp below which records are skipped, or {@link #ANY_TIME}
 */
record ScanCursor(List<Shard> shards, Map<Integer, Long> moved, long fromMs) {
    static final long ANY_TIME = -1;
    static final ScanCursor START = new ScanCursor(List.of(), Map.of(), ANY_TIME);

    private static final String PREFIX = "scan.";

    /** The position in one shard. With a mark, the reader has also passed all records up to the marked one. */
    record Shard(ShardPosition position, Optional<Mark> mark) {
        static Shard at(ShardPosition position) {
            return new Shard(position, Optional.empty());
        }

        boolean isStart() {
            return position.offset() == 0 && mark.isEmpty();
        }

        private void write(ByteWriter out) {
            out.writeVarint(position.shard());
            out.writeVarlong(position.offset());
            out.writeSigned(position.epoch());
            out.writeBoolean(mark.isPresent());
            mark.ifPresent(last -> {
                out.writeVarint(last.partition());
                out.writeVarlong(last.offset());
                out.writeSigned(last.leaderEpoch());
                out.writeVarlong(last.before() - position.offset());
            });
        }

        private static Shard read(ByteReader in) {
            ShardPosition position = new ShardPosition(in.readVarint(), readOffset(in), in.readSignedInt());
            if (!in.readBoolean()) {
                return at(position);
            }
            Mark mark =
                    new Mark(in.readVarint(), readOffset(in), in.readSignedInt(), position.offset() + readOffset(in));
            return new Shard(position, Optional.of(mark));
        }
    }

    /**
     * The last record that a reader has passed. Leaders report positions only between responses, but a page or a stream
     * can end after any record.
     *
     * @param before a log-wide offset that follows the record
     */
    record Mark(int partition, long offset, int leaderEpoch, long before) {}

    static boolean isCursor(String text) {
        return text.startsWith(PREFIX);
    }

    static ScanCursor parse(String text) {
        try {
            ByteReader in = new ByteReader(Base64.getUrlDecoder().decode(text.substring(PREFIX.length())));
            List<Shard> shards = in.readList(Shard::read);
            Map<Integer, Long> moved = new TreeMap<>();
            in.readList(from -> Map.entry(from.readVarint(), readOffset(from)))
                    .forEach(entry -> moved.put(entry.getKey(), entry.getValue()));
            long fromMs = in.readSigned();
            if (in.remaining() > 0 || moved.size() > RecordQuery.MAX_PARTITIONS) {
                throw new MalformedException("the cursor is too long");
            }
            return new ScanCursor(shards, moved, fromMs);
        } catch (IllegalArgumentException | MalformedException e) {
            throw HttpError.invalid("invalid cursor; pass the cursor or event id of an earlier response unchanged");
        }
    }

    private static long readOffset(ByteReader in) {
        long offset = in.readVarlong();
        if (offset < 0) {
            throw new MalformedException("negative offset " + offset);
        }
        return offset;
    }

    String text() {
        ByteWriter out = new ByteWriter();
        out.writeList(shards, (to, shard) -> shard.write(to));
        out.writeList(List.copyOf(moved.entrySet()), (to, entry) -> {
            to.writeVarint(entry.getKey());
            to.writeVarlong(entry.getValue());
        });
        out.writeSigned(fromMs);
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
    }

    /** Returns the text with the epochs of the moved partitions. */
    String text(CursorEpochs epochs) {
        return text() + epochs.suffix(moved);
    }

    /** Returns whether a scan from here finds every record. */
    boolean isStart() {
        return fromMs == ANY_TIME
                && shards.stream().allMatch(Shard::isStart)
                && moved.values().stream().allMatch(offset -> offset == 0);
    }
}
