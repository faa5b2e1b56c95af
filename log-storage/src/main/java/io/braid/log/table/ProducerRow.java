package io.braid.log.table;

import io.braid.log.rows.RowView;
import java.util.Arrays;
import java.util.function.IntConsumer;

/** The byte layout of a producer's row on the heap. */
final class ProducerRow {
    static final int PRODUCER_ID = 0;
    static final int EPOCH = 8;
    static final int LAST_SEQUENCE = 10;
    static final int LAST_OFFSET = 14;
    static final int LAST_OFFSET_DELTA = 22;
    static final int TIMESTAMP = 26;
    /** The subtree of smaller producer ids, or the next free row if this row is free. */
    static final int LEFT = 34;
    /** The subtree of larger producer ids. */
    static final int RIGHT = 38;

    /** The generation of the last change; see {@link Generations}. */
    static final int GENERATION = 42;

    static final int FIRST_SEQUENCE = 46;

    static final int BYTES = 50;

    private ProducerRow() {}

    /** Visits a partition's tree by ascending producer id. */
    static void forEach(RowView rows, int root, IntConsumer visitor) {
        if (root == -1) {
            return;
        }
        int[] path = new int[4];
        int depth = 0;
        int row = root;
        while (row != -1 || depth > 0) {
            if (row != -1) {
                if (depth == path.length) {
                    path = Arrays.copyOf(path, depth * 2);
                }
                path[depth++] = row;
                row = rows.getInt(row, LEFT);
            } else {
                int smallest = path[--depth];
                visitor.accept(smallest);
                row = rows.getInt(smallest, RIGHT);
            }
        }
    }
}
