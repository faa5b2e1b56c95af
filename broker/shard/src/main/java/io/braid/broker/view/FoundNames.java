package io.braid.broker.view;

import io.braid.log.read.ExpectedBatches;
import java.nio.charset.StandardCharsets;

/** The names of the topics of some batches, in ASCII. Filled again and again; owned by one reader. */
final class FoundNames {
    private final byte[][] bytes = new byte[ExpectedBatches.MOST][];
    private final int[] froms = new int[ExpectedBatches.MOST];
    private final int[] lengths = new int[ExpectedBatches.MOST];

    void set(int i, NameTable table, int entry) {
        bytes[i] = table.bytes();
        froms[i] = table.nameAt(entry);
        lengths[i] = table.nameLength(entry);
    }

    /** @param name empty where there is no such topic */
    void set(int i, String name) {
        bytes[i] = name.getBytes(StandardCharsets.US_ASCII);
        froms[i] = 0;
        lengths[i] = name.length();
    }

    boolean exists(int i) {
        return lengths[i] > 0;
    }

    /** Whether there is such a topic, and its name begins so. */
    boolean beginsWith(int i, byte[] prefix) {
        if (lengths[i] == 0 || lengths[i] < prefix.length) {
            return false;
        }
        byte[] name = bytes[i];
        int from = froms[i];
        for (int at = 0; at < prefix.length; at++) {
            if (name[from + at] != prefix[at]) {
                return false;
            }
        }
        return true;
    }

    /** Tells the headers where the records of a batch come from. */
    void tell(int i, SourceHeaders headers, int partition) {
        headers.of(bytes[i], froms[i], lengths[i], partition);
    }
}
