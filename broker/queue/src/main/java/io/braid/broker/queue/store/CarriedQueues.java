package io.braid.broker.queue.store;

import io.braid.broker.share.QueueId;
import io.braid.image.CopyKey;
import io.braid.protocol.message.MalformedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Encodes the queues of a moving partition as length-prefixed keys and values of their records. Stateless. */
public final class CarriedQueues {
    private static final QueueRecordFormat FORMAT = new QueueRecordFormat();

    private CarriedQueues() {}

    /** Encodes records other than deletions. */
    public static byte[] encode(List<QueueRecord> records) {
        List<byte[]> fields = records.stream()
                .flatMap(record -> Stream.of(FORMAT.key(record), FORMAT.value(record)))
                .toList();
        ByteBuffer out = ByteBuffer.allocate(
                fields.stream().mapToInt(field -> Integer.BYTES + field.length).sum());
        fields.forEach(field -> out.putInt(field.length).put(field));
        return out.array();
    }

    /** Returns each group's records, addressed to another copy of the partition. */
    public static Collection<List<QueueRecord>> decode(byte[] state, CopyKey copy) {
        Map<String, List<QueueRecord>> byGroup = new LinkedHashMap<>();
        for (ByteBuffer in = ByteBuffer.wrap(state); in.hasRemaining(); ) {
            QueueRecord record = FORMAT.read(readField(in), readField(in));
            List<QueueRecord> records = byGroup.computeIfAbsent(record.id().group(), any -> new ArrayList<>());
            records.add(new QueueRecord(QueueId.stored(record.id().group(), copy), records.isEmpty(), record.rows()));
        }
        return byGroup.values();
    }

    private static byte[] readField(ByteBuffer in) {
        int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new MalformedException("the queue state of a moving partition is truncated at byte " + in.position());
        }
        byte[] field = new byte[length];
        in.get(field);
        return field;
    }
}
