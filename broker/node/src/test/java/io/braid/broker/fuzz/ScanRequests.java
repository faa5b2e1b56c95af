package io.braid.broker.fuzz;

import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Generates the fields of ScanFetch, LocateOffsets and ListMatches requests. */
record ScanRequests(ByteWriter out, Choices choices, FieldValues values) {
    void writeScan() {
        writeInt(values.number("max_wait_ms"));
        writeInt(choices.below(2));
        writeInt(values.number("max_bytes"));
        out.writeBoolean(choices.oneIn(2));
        writeList(100, selection -> {
            writePartitions();
            out.writeSigned(choices.number(0, Long.SIZE));
            writeList(300, shard -> writePosition(shard, choices.pick(-1, 0, choices.below(100))));
            out.writeString(choices.oneIn(3) ? pattern() : "");
            out.writeSigned(choices.number(0, Long.SIZE));
        });
    }

    void writeLocate() {
        writePartitions();
        writeList(30_000, shard -> out.writeVarint((int) choices.number(shard, Integer.SIZE)));
        writeList(30_000, partition -> writePosition(partition, choices.below(10)));
        out.writeBoolean(choices.oneIn(2));
        out.writeBoolean(choices.oneIn(2));
        out.writeBoolean(true);
        out.writeSigned(0);
        writeList(10_000, index -> {
            out.writeString("");
            out.writeUuid(values.topicId());
            out.writeVarint((int) choices.number(index, Integer.SIZE));
        });
    }

    void writeListMatches() {
        out.writeString(pattern());
        RangeSet.range(0, PatternSlots.COUNT).write(out);
        out.writeString("");
        out.writeVarint((int) choices.number(0, Integer.SIZE));
        writeInt(100);
    }

    private String pattern() {
        return List.of(".*", "[a-m].+", "(", "(a{100}){100}").get(choices.below(4));
    }

    private void writePartitions() {
        out.writeUuid(choices.oneIn(4) ? PatternSlots.id(".*") : values.topicId());
        out.writeVarint(1);
        out.writeVarint((int) choices.number(0, Integer.SIZE));
        out.writeVarint((int) choices.number(values.number("partition") + 1, Integer.SIZE));
    }

    private void writePosition(int owner, long offset) {
        writeInt(owner);
        out.writeSigned(choices.number(offset, Long.SIZE));
        writeInt(choices.between(-1, 1));
    }

    private void writeList(int maxCount, IntConsumer element) {
        int count = choices.odd() ? choices.size(maxCount) : choices.between(1, 2);
        out.writeVarint(count);
        IntStream.range(0, count).forEach(element);
    }

    private void writeInt(long plausible) {
        out.writeSigned(choices.number(plausible, Integer.SIZE));
    }
}
