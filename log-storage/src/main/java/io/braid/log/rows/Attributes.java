package io.braid.log.rows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tagged numbers in a dedicated section of a {@link RowFile}. Each row has a 4-byte tag, 4 zero bytes and an 8-byte
 * value. Readers ignore unknown tags. Immutable.
 */
public final class Attributes {
    /** The section type, which is the same in all kinds of files. */
    public static final int SECTION = 1;

    private static final int ROW_BYTES = 16;

    private final Map<Integer, Long> values;

    public Attributes(Map<Integer, Long> values) {
        this.values = new TreeMap<>(values);
    }

    public Section section() {
        return Section.of(SECTION, ROW_BYTES, values.size());
    }

    /** Writes the rows of {@link #section}. */
    public void write(RowFileWriter writer) throws IOException {
        for (Map.Entry<Integer, Long> value : values.entrySet()) {
            ByteBuffer row = writer.row();
            row.putInt(value.getKey()).putInt(0).putLong(value.getValue());
        }
    }

    public static Attributes read(RowFile file) throws IOException {
        Section section = file.requiredSection(SECTION, ROW_BYTES);
        Map<Integer, Long> values = new TreeMap<>();
        file.forEachRow(section, row -> {
            int tag = row.getInt();
            row.getInt(); // reserved
            values.put(tag, row.getLong());
        });
        return new Attributes(values);
    }

    public long get(int tag, long absent) {
        return values.getOrDefault(tag, absent);
    }
}
