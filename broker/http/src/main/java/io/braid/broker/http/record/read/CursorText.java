package io.braid.broker.http.record.read;

import io.braid.broker.http.api.HttpError;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.cursor.PartitionMap;
import io.braid.protocol.cursor.ShardProgress;
import io.braid.protocol.cursor.ShardProgress.Mark;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.scan.ShardPosition;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/** Parses every form in which a client sends a {@link Cursor}, and formats those of wide reads. Stateless. */
public final class CursorText {
    private static final String SCAN = "scan.";
    private static final String KEY_SCAN = "key.";

    /** Matches the result of {@link Cursor#toText}, whose first byte is 1 or 2. */
    private static final Pattern HISTORY = Pattern.compile("A[Q-Za-v][A-Za-z0-9_-]{26,}");

    /** Except for a history's cursor, each form can end with a {@linkplain TopicTag topic id and epochs}, and an {@linkplain ErasureNotices erasure mark}. */
    public enum Form {
        HISTORY,
        SCAN,
        /** The cursor of a wide read through the key index: a time until it has found offsets, or else those. */
        KEY_SCAN,
        /** See {@link Positions}. */
        OFFSETS,
        /** Not a cursor, such as {@code latest}. */
        OTHER
    }

    private CursorText() {}

    static Form formOf(String text) {
        if (text.startsWith(SCAN)) {
            return Form.SCAN;
        }
        if (text.startsWith(KEY_SCAN)) {
            return Form.KEY_SCAN;
        }
        if (HISTORY.matcher(text).matches()) {
            return Form.HISTORY;
        }
        return Positions.isPositions(TopicTag.strip(ErasureNotices.withoutMark(text))) ? Form.OFFSETS : Form.OTHER;
    }

    /**
     * Parses a string of a known form. For {@link Form#OTHER}, the result has at most a topic id and epochs.
     *
     * @param key the only key that the request selects
     */
    public static Cursor parse(String sent, Form form, Optional<byte[]> key) {
        String text = ErasureNotices.withoutMark(sent);
        String body = TopicTag.strip(text);
        Cursor cursor = switch (form) {
            case HISTORY -> parseHistory(text, key);
            case SCAN -> parseScan(body.substring(SCAN.length()));
            case KEY_SCAN -> parseKeyScan(body.substring(KEY_SCAN.length()));
            case OFFSETS -> Cursor.START.at(Positions.parse(body));
            case OTHER -> Cursor.START;
        };
        if (body.length() == text.length()) {
            return cursor;
        }
        String[] tag = text.substring(body.length() + 1).split("~", 2);
        PartitionMap.Builder<Integer> epochs =
                new PartitionMap.Builder<>(cursor.offsets().size());
        Positions.parse(tag.length > 1 ? tag[1] : "")
                .forEach((partition, epoch) -> epochs.put(partition, (int) Math.min(Integer.MAX_VALUE, epoch)));
        return cursor.in(Uuid.fromString(tag[0]), epochs.build());
    }

    private static Cursor parseHistory(String text, Optional<byte[]> key) {
        try {
            return Cursor.parse(
                    text,
                    key.orElseThrow(() -> HttpError.invalid("the cursor " + text
                            + " belongs to the history of one key; select that key with key=KEY&exactKey=true")));
        } catch (IllegalArgumentException e) {
            throw HttpError.invalid(
                    "invalid cursor " + text + "; pass the cursor of an earlier response for the same key");
        }
    }

    private static Cursor parseKeyScan(String text) {
        return text.matches("t[0-9]{1,18}")
                ? Cursor.atTime(Long.parseLong(text.substring(1)))
                : Cursor.START.at(Positions.parse(text));
    }

    static String ofKeyScan(Map<Integer, Long> offsets, long fromMs) {
        return KEY_SCAN + (fromMs >= 0 ? "t" + fromMs : offsets.isEmpty() ? "" : Positions.text(offsets));
    }

    private static Cursor parseScan(String text) {
        try {
            ByteReader in = new ByteReader(Base64.getUrlDecoder().decode(text));
            List<ShardProgress> shards = in.readList(CursorText::readShard);
            Map<Integer, Long> moved = new TreeMap<>();
            in.readList(from -> Map.entry(from.readVarint(), readOffset(from)))
                    .forEach(entry -> moved.put(entry.getKey(), entry.getValue()));
            long fromMs = in.readSigned();
            if (in.remaining() > 0 || moved.size() > RecordQuery.MAX_PARTITIONS) {
                throw new MalformedException("the cursor is too long");
            }
            return Cursor.ofScan(shards, moved, fromMs);
        } catch (IllegalArgumentException | MalformedException e) {
            throw HttpError.invalid("invalid cursor; pass the cursor or event id of an earlier response unchanged");
        }
    }

    private static ShardProgress readShard(ByteReader in) {
        ShardPosition position = new ShardPosition(in.readVarint(), readOffset(in), in.readSignedInt());
        if (!in.readBoolean()) {
            return ShardProgress.at(position);
        }
        Mark mark = new Mark(in.readVarint(), readOffset(in), in.readSignedInt(), position.offset() + readOffset(in));
        return new ShardProgress(position, Optional.of(mark));
    }

    private static long readOffset(ByteReader in) {
        long offset = in.readVarlong();
        if (offset < 0) {
            throw new MalformedException("negative offset " + offset);
        }
        return offset;
    }

    public static String ofScan(Cursor cursor) {
        ByteWriter out = new ByteWriter();
        out.writeList(cursor.shards(), CursorText::writeShard);
        out.writeList(List.copyOf(cursor.offsets().entrySet()), (to, entry) -> {
            to.writeVarint(entry.getKey());
            to.writeVarlong(entry.getValue());
        });
        out.writeSigned(cursor.fromMs());
        return SCAN + Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
    }

    private static void writeShard(ByteWriter out, ShardProgress shard) {
        ShardPosition position = shard.position();
        out.writeVarint(position.shard());
        out.writeVarlong(position.offset());
        out.writeSigned(position.epoch());
        out.writeBoolean(shard.mark().isPresent());
        shard.mark().ifPresent(last -> {
            out.writeVarint(last.partition());
            out.writeVarlong(last.offset());
            out.writeSigned(last.leaderEpoch());
            out.writeVarlong(last.before() - position.offset());
        });
    }
}
