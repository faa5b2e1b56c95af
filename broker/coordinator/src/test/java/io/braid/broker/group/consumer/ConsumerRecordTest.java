package io.braid.broker.group.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.braid.broker.group.GroupProtocols;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.consumer.MemberSubscription.Classic;
import io.braid.broker.group.record.ClassicProtocol;
import io.braid.broker.group.record.ConsumerGroupRecord;
import io.braid.broker.group.record.RecordType;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the bytes after the version and, in keys, after the type and group id against the Javadoc. */
class ConsumerRecordTest {
    private static final GroupProtocols PROTOCOLS = new GroupProtocols(List.of(ConsumerGroupConfig.DEFAULT.protocol()));
    private static final PartitionSet SET =
            PartitionSet.of(new Uuid(1, 2), RangeSet.of(0, 3).union(RangeSet.of(300, 301)));
    private static final String SET_BYTES = "01" + "0000000000000001" + "0000000000000002" + "02" + "0003" + "a90201";

    static Stream<Arguments> records() {
        MemberSubscription subscription =
                new MemberSubscription("i", "r", "c", "/h", 300, List.of("a", "b"), "x.*", "range", Optional.empty());
        MemberSubscription classic = new MemberSubscription(
                "",
                "",
                "c",
                "/h",
                5,
                List.of("a"),
                "",
                "",
                Optional.of(new Classic(7, List.of(new ClassicProtocol("p", new byte[] {9})))));
        return Stream.of(
                Arguments.of(
                        record(RecordTypes.EPOCH, "", new GroupEpoch(300, -1, 16)),
                        "",
                        "ac02" + "ffffffffffffffff" + "0000000000000010" + "00"),
                Arguments.of(
                        record(RecordTypes.SUBSCRIPTION, "m", subscription),
                        "016d",
                        "0169" + "0172" + "0163" + "022f68" + "ac02" + "0201610162" + "03782e2a" + "0572616e6765" + "00"
                                + "00"),
                Arguments.of(
                        record(RecordTypes.SUBSCRIPTION, "m", classic),
                        "016d",
                        "00" + "00" + "0163" + "022f68" + "05" + "010161" + "00" + "00" + "01" + "07" + "010170"
                                + "0109" + "00"),
                Arguments.of(
                        record(
                                RecordTypes.ASSIGNMENT,
                                "m",
                                new Reconciled(-2, 4, MemberState.UNRELEASED_PARTITIONS, SET, PartitionSet.EMPTY)),
                        "016d",
                        "03" + "08" + "02" + SET_BYTES + "00" + "00"),
                Arguments.of(
                        record(
                                RecordTypes.ASSIGNMENT,
                                "m",
                                new Reconciled(
                                        5,
                                        4,
                                        MemberState.STABLE,
                                        SET,
                                        PartitionSet.EMPTY,
                                        List.of(new Reconciled.Gain(2, PartitionSet.EMPTY)))),
                        "016d",
                        "0a" + "08" + "00" + SET_BYTES + "00" + "010003" + "010200"),
                Arguments.of(record(RecordTypes.TARGET, "m", SET), "016d", SET_BYTES + "00"),
                Arguments.of(
                        record(RecordTypes.REGEX, "x.*", List.of(PatternSlots.name("x.*"))),
                        "03782e2a",
                        "01042a782e2a" + "00"),
                Arguments.of(record(RecordTypes.TARGETS_COMPLETE, "", 5), "", "05" + "00"),
                Arguments.of(record(RecordTypes.REGEX, "x.*", List.of("a")), "03782e2a", "010161" + "00"));
    }

    @ParameterizedTest
    @MethodSource("records")
    void encodingIsStable(ConsumerGroupRecord<?> record, String key, String value) {
        ByteWriter keyOut = new ByteWriter();
        record.writeKey(keyOut);
        ByteWriter valueOut = new ByteWriter();
        record.writeValue(valueOut);

        assertEquals(key, HexFormat.of().formatHex(keyOut.toByteArray()));
        assertEquals(value, HexFormat.of().formatHex(valueOut.toByteArray()));
        assertEquals(record, PROTOCOLS.read(record.type(), "g", reader(key), reader(value)));
        ConsumerGroupRecord<?> removed = record(record.recordType(), record.subject(), null);
        assertEquals(removed, PROTOCOLS.read(record.type(), "g", reader(key), null));
    }

    @Test
    void invalidBytesAreRejected() {
        assertThrows(MalformedException.class, () -> PROTOCOLS.read((byte) 22, "g", reader(""), reader("00")));
        assertThrows(MalformedException.class, () -> PROTOCOLS.read((byte) 19, "g", reader("016d"), reader("01")));
        String twice = "02" + SET_BYTES.substring(2) + SET_BYTES.substring(2) + "00";
        assertThrows(MalformedException.class, () -> PROTOCOLS.read((byte) 19, "g", reader("016d"), reader(twice)));
    }

    private static ByteReader reader(String hex) {
        return new ByteReader(HexFormat.of().parseHex(hex));
    }

    private static <V> ConsumerGroupRecord<V> record(RecordType<V> type, String subject, V value) {
        return new ConsumerGroupRecord<>(GroupType.CONSUMER, "g", type, subject, value);
    }
}
