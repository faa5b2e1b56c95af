package io.braid.broker.view;

import io.braid.image.TopicImage;
import io.braid.image.placement.Relocations;
import io.braid.log.read.ExpectedBatches;
import java.nio.charset.StandardCharsets;

/** The ASCII topic names and the relocations of a group of batches. Reused for each group; owned by one reader. */
final class FoundNames {
    private final byte[][] bytes = new byte[ExpectedBatches.CAPACITY][];
    private final int[] froms = new int[ExpectedBatches.CAPACITY];
    private final int[] lengths = new int[ExpectedBatches.CAPACITY];
    private final Relocations[] relocations = new Relocations[ExpectedBatches.CAPACITY];

    void set(int i, NameTable table, int entry) {
        bytes[i] = table.bytes();
        froms[i] = table.nameAt(entry);
        lengths[i] = table.nameLength(entry);
        relocations[i] = null;
    }

    /**
     * Sets a topic from the metadata image.
     *
     * @param topic null if the topic does not exist
     */
    void set(int i, TopicImage topic) {
        String name = topic == null ? "" : topic.name();
        relocations[i] = topic == null ? null : topic.relocations();
        bytes[i] = name.getBytes(StandardCharsets.US_ASCII);
        froms[i] = 0;
        lengths[i] = name.length();
    }

    Relocations relocations(int i) {
        return relocations[i] == null ? Relocations.NONE : relocations[i];
    }

    String name(int i) {
        return new String(bytes[i], froms[i], lengths[i], StandardCharsets.US_ASCII);
    }

    boolean exists(int i) {
        return lengths[i] > 0;
    }

    /** Returns whether the topic exists and its name starts with the prefix. */
    boolean startsWith(int i, byte[] prefix) {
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

    boolean hasName(int i, byte[] name) {
        return lengths[i] == name.length && startsWith(i, name);
    }

    /** Sets the source headers to the topic and partition of a batch. */
    void setSource(int i, SourceHeaders headers, int partition) {
        headers.set(bytes[i], froms[i], lengths[i], partition);
    }
}
