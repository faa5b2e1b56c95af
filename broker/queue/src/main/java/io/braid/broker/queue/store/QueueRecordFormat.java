package io.braid.broker.queue.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.coordinator.RecordFormat;
import io.braid.broker.coordinator.RecordLayout;
import io.braid.broker.share.QueueId;
import io.braid.broker.view.RecordNumbers;
import io.braid.controller.UnknownFormatException;
import io.braid.protocol.message.MalformedException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Encodes {@link QueueRecord}s; see docs/internals/on-disk-format.md. Stateless. */
@SuppressWarnings("EnumOrdinal") // the ordinals are part of the format
public final class QueueRecordFormat implements RecordFormat<QueueRecord>, RecordLayout<QueueRecord> {
    /** Kafka's tools skip the record types that they do not know. */
    private static final short TYPE = 1000;

    private static final short VERSION = 0;
    private static final int HEADER_BYTES = Short.BYTES + 1;
    private static final int TYPICAL_ROW_BYTES = 24;
    private static final Row.Table[] TABLES = Row.Table.values();

    @Override
    public RecordLayout<QueueRecord> layout() {
        return this;
    }

    @Override
    public byte[] key(QueueRecord record) {
        QueueId id = record.id();
        byte[] group = id.group().getBytes(UTF_8);
        return ByteBuffer.allocate(Short.BYTES + 2 * Long.BYTES + Integer.BYTES + group.length)
                .putShort(TYPE)
                .putLong(id.topicId().getMostSignificantBits())
                .putLong(id.topicId().getLeastSignificantBits())
                .putInt(id.partition())
                .put(group)
                .array();
    }

    @Override
    public byte[] value(QueueRecord record) {
        if (record.isDeletion()) {
            return null;
        }
        // An array avoids the per-byte cost of a buffer, because an ordered queue writes rows for each record.
        byte[] value =
                new byte[HEADER_BYTES + TYPICAL_ROW_BYTES * (2 + record.rows().size())];
        ByteBuffer.wrap(value).putShort(VERSION).put((byte) (record.replaces() ? 1 : 0));
        int at = HEADER_BYTES;
        for (Row row : record.rows()) {
            int maxEnd = at + 1 + RecordNumbers.MAX_BYTES * (2 + row.width());
            if (maxEnd > value.length) {
                value = Arrays.copyOf(value, 2 * maxEnd);
            }
            value[at++] = (byte) row.table().ordinal();
            at = RecordNumbers.write(row.key(), value, at);
            at = RecordNumbers.write(row.width(), value, at);
            for (int i = 0; i < row.width(); i++) {
                at = RecordNumbers.write(row.field(i), value, at);
            }
        }
        return Arrays.copyOf(value, at);
    }

    @Override
    public QueueRecord read(byte[] key, byte[] value) {
        try {
            QueueId id = readId(ByteBuffer.wrap(key));
            return value == null ? QueueRecord.deletion(id) : readChange(id, ByteBuffer.wrap(value));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new MalformedException("a queue record is truncated or corrupt", e);
        }
    }

    private static QueueId readId(ByteBuffer in) {
        short type = in.getShort();
        if (type != TYPE) {
            throw new UnknownFormatException("queue record", type, VERSION);
        }
        Uuid topicId = new Uuid(in.getLong(), in.getLong());
        int partition = in.getInt();
        return new QueueId(UTF_8.decode(in).toString(), topicId, partition);
    }

    private static QueueRecord readChange(QueueId id, ByteBuffer in) {
        short version = in.getShort();
        if (version != VERSION) {
            throw new UnknownFormatException("queue record", TYPE, version);
        }
        boolean replaces = in.get() != 0;
        List<Row> rows = new ArrayList<>();
        while (in.hasRemaining()) {
            int table = in.get();
            long key = ByteUtils.readVarlong(in);
            int width = ByteUtils.readVarint(in);
            if (table < 0 || table >= TABLES.length || width < 0 || width > in.remaining()) {
                throw new MalformedException(
                        "a queue record has a row of table " + table + " with " + width + " fields");
            }
            long[] fields = new long[width];
            Arrays.setAll(fields, i -> ByteUtils.readVarlong(in));
            rows.add(new Row(TABLES[table], key, fields));
        }
        return new QueueRecord(id, replaces, rows);
    }
}
