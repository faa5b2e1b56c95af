package io.braid.broker.group.decision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.coordinator.RecordLayout;
import io.braid.broker.group.TestGroups;
import io.braid.broker.group.consumer.RecordTypes;
import io.braid.broker.group.record.ClassicGroupChanged;
import io.braid.broker.group.record.ClassicGroupRemoved;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.record.ConsumerGroupRecord;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.record.OffsetRemoved;
import io.braid.broker.group.record.RecordType;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.UnknownFormatException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.types.ArrayOf;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.Type;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the bytes of both record layouts against their Javadoc. */
class RecordCodecTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final ClassicGroupChanged.Member MEMBER =
            new ClassicGroupChanged.Member("m", "i", "c", "/h", 60_000, 10_000, new byte[] {1, 2}, new byte[] {3});
    private static final ClassicGroupChanged GROUP =
            new ClassicGroupChanged("g", 5, "consumer", "range", "m", 1, List.of(MEMBER));

    private final CoreDriver world = new CoreDriver(TestGroups.DEFAULT_CONFIG);
    private final Uuid topic = world.createTopic("t", 400);
    private final RecordCodec codec = new RecordCodec(CoreDriver.PROTOCOLS, world::image);

    // ---- the legacy layout, which is only read

    @Test
    void committedOffsetInLegacyLayout() {
        assertRead(
                new OffsetCommitted("g", "t", topic, 3, new CommittedOffset(42, -1, "", 1_700_000_000_000L, -1)),
                "00000167" + hex(topic) + "03",
                "00540100" + "80a0abfef962" + "0100");
    }

    @Test
    void removedOffsetInLegacyLayout() {
        assertRead(new OffsetRemoved("g", "t", topic, 300), "00000167" + hex(topic) + "ac02", null);
    }

    @Test
    void classicGroupInLegacyLayout() {
        assertRead(
                GROUP,
                "00010167",
                "000a" + "08636f6e73756d6572" + "0572616e6765" + "016d" + "02" + "01" + "016d" + "0169" + "0163"
                        + "022f68" + "c0a907" + "a09c01" + "020102" + "0103" + "00" + "00");
        assertRead(new ClassicGroupRemoved("g"), "00010167", null);
    }

    @Test
    void legacyOffsetOfDeletedTopicIsIgnored() {
        byte[] key = HEX.parseHex("00000167" + hex(new Uuid(1, 2)) + "03");
        assertThat(codec.read(key, HEX.parseHex("00540100" + "80a0abfef962" + "0100")))
                .isNull();
        assertThat(codec.read(key, null)).isNull();
    }

    // ---- Kafka's layout

    @Test
    void committedOffsetInKafkaLayout() {
        assertBytes(
                new OffsetCommitted("g", "t", topic, 3, new CommittedOffset(42, 7, "m", 1_700_000_000_000L, -1)),
                "0001" + "000167" + "000174" + "00000003",
                "0003" + "000000000000002a" + "00000007" + "00016d" + "0000018bcfe56800" + "010010" + hex(topic));
        assertBytes(
                new OffsetCommitted("g", "t", topic, 3, new CommittedOffset(42, -1, "", 2, 5)),
                "0001" + "000167" + "000174" + "00000003",
                "0003" + "000000000000002a" + "ffffffff" + "0000" + "0000000000000002" + "020010" + hex(topic) + "0108"
                        + "0000000000000005");
        assertBytes(new OffsetRemoved("g", "t", Uuid.ZERO_UUID, 3), "0001" + "000167" + "000174" + "00000003", null);
    }

    @Test
    void classicGroupInKafkaLayout() {
        assertBytes(
                GROUP,
                "0002" + "000167",
                "0003" + "0008636f6e73756d6572" + "00000005" + "000572616e6765" + "00016d" + "0000000000000001"
                        + "00000001" + "00016d" + "000169" + "000163" + "00022f68" + "0000ea60" + "00002710"
                        + "000000020102" + "0000000103" + "00");
        assertBytes(
                new ClassicGroupChanged("g", 6, "consumer", "", "", 1, List.of()),
                "0002" + "000167",
                "0003" + "0008636f6e73756d6572" + "00000006" + "ffff" + "ffff" + "0000000000000001" + "00000000"
                        + "00");
        assertBytes(new ClassicGroupRemoved("g"), "0002" + "000167", null);
    }

    /** Uses the schemas of lag monitors: OffsetCommitKey and GroupMetadataKey with version 3 values. */
    @Test
    void kafkaReaderDecodesOffsetsAndMembers() {
        Schema commitKey = new Schema(
                new Field("version", Type.INT16),
                new Field("group", Type.STRING),
                new Field("topic", Type.STRING),
                new Field("partition", Type.INT32));
        Schema commitValue = new Schema(
                new Field("version", Type.INT16),
                new Field("offset", Type.INT64),
                new Field("leaderEpoch", Type.INT32),
                new Field("metadata", Type.STRING),
                new Field("commitTimestamp", Type.INT64));
        Schema member = new Schema(
                new Field("memberId", Type.STRING),
                new Field("groupInstanceId", Type.NULLABLE_STRING),
                new Field("clientId", Type.STRING),
                new Field("clientHost", Type.STRING),
                new Field("rebalanceTimeout", Type.INT32),
                new Field("sessionTimeout", Type.INT32),
                new Field("subscription", Type.BYTES),
                new Field("assignment", Type.BYTES));
        Schema groupValue = new Schema(
                new Field("version", Type.INT16),
                new Field("protocolType", Type.STRING),
                new Field("generation", Type.INT32),
                new Field("protocol", Type.NULLABLE_STRING),
                new Field("leader", Type.NULLABLE_STRING),
                new Field("currentStateTimestamp", Type.INT64),
                new Field("members", new ArrayOf(member)));
        GroupRecord commit = new OffsetCommitted("gruppe-ä", "t", topic, 3, new CommittedOffset(42, 7, "m", 9, 10));

        assertThat(fields(commitKey, codec.layout().key(commit)))
                .containsEntry("version", (short) 1)
                .containsEntry("group", "gruppe-ä")
                .containsEntry("topic", "t")
                .containsEntry("partition", 3);
        assertThat(fields(commitValue, codec.layout().value(commit)))
                .containsEntry("version", (short) 3)
                .containsEntry("offset", 42L)
                .containsEntry("leaderEpoch", 7)
                .containsEntry("metadata", "m")
                .containsEntry("commitTimestamp", 9L);
        Struct group = groupValue.read(ByteBuffer.wrap(codec.layout().value(GROUP)));
        assertThat(group.getInt("generation")).isEqualTo(5);
        assertThat(group.getString("leader")).isEqualTo("m");
        Struct first = (Struct) group.getArray("members")[0];
        assertThat(first.getString("clientHost")).isEqualTo("/h");
        assertThat(first.getBytes("assignment")).isEqualTo(ByteBuffer.wrap(new byte[] {3}));
    }

    private static Map<String, Object> fields(Schema schema, byte[] bytes) {
        Struct read = schema.read(ByteBuffer.wrap(bytes));
        Map<String, Object> fields = new java.util.HashMap<>();
        for (var field : schema.fields()) {
            fields.put(field.def.name, read.get(field));
        }
        return fields;
    }

    /** Kafka's readers check the first two bytes of a key and skip unknown types. */
    @Test
    void otherRecordTypesUseKeysThatKafkaDoesNotUse() {
        for (RecordType<?> type : RecordTypes.sharedAnd(RecordTypes.REGEX)) {
            byte[] key = codec.layout().key(new ConsumerGroupRecord<>(GroupType.CONSUMER, "g", type, "", null));
            assertThat(ByteBuffer.wrap(key).getShort()).isGreaterThanOrEqualTo((short) 256);
            assertThat(LegacyLayout.matches(key)).isFalse();
        }
    }

    // ---- layout detection

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 7, 100, 127, 128, 255, 256, 257, 300, 1000, 16_384, 32_767})
    void keyIdentifiesLayoutForAnyGroupIdLength(int length) {
        String group = "g".repeat(length);
        List<GroupRecord> removals = List.of(
                new ClassicGroupRemoved(group),
                new OffsetRemoved(group, "t", topic, 0),
                new OffsetRemoved(group, "t", topic, Integer.MAX_VALUE));
        ByteWriter id = new ByteWriter(64);
        id.writeString(group);
        String encoded = HEX.formatHex(id.toByteArray());
        List<byte[]> before = List.of(
                HEX.parseHex("0001" + encoded),
                HEX.parseHex("0000" + encoded + hex(topic) + "00"),
                HEX.parseHex("0000" + encoded + hex(topic) + "ffffffff07"));
        for (int i = 0; i < removals.size(); i++) {
            byte[] after = codec.layout().key(removals.get(i));
            assertThat(LegacyLayout.matches(before.get(i))).isTrue();
            assertThat(LegacyLayout.matches(after)).isFalse();
            assertThat(codec.read(before.get(i), null)).isEqualTo(removals.get(i));
            assertThat(codec.read(after, null).groupId()).isEqualTo(group);
        }
    }

    @Test
    void invalidRecordsAreRejected() {
        assertThatThrownBy(() -> codec.read(new byte[] {0}, null)).isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> codec.read(new byte[] {0, 0}, null)).isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> codec.read(new byte[] {0, 15, 1, 'g'}, null))
                .isInstanceOf(UnknownFormatException.class);
        assertThatThrownBy(() -> codec.read(new byte[] {1, 2, 1, 'g'}, null))
                .isInstanceOf(UnknownFormatException.class);
        assertThatThrownBy(() -> codec.read(HEX.parseHex("0002" + "000167"), HEX.parseHex("0009")))
                .isInstanceOf(UnknownFormatException.class);
        assertThatThrownBy(() -> codec.read(HEX.parseHex("0002" + "7fff67"), null))
                .isInstanceOf(MalformedException.class);
    }

    private static String hex(Uuid id) {
        return HEX.toHexDigits(id.getMostSignificantBits()) + HEX.toHexDigits(id.getLeastSignificantBits());
    }

    private void assertRead(GroupRecord record, String key, String value) {
        assertThat(codec.read(HEX.parseHex(key), value == null ? null : HEX.parseHex(value)))
                .isEqualTo(record);
    }

    private void assertBytes(GroupRecord record, String key, String value) {
        RecordLayout<GroupRecord> layout = codec.layout();
        assertThat(HEX.formatHex(layout.key(record))).isEqualTo(key);
        byte[] bytes = layout.value(record);
        assertThat(bytes == null ? null : HEX.formatHex(bytes)).isEqualTo(value);
        assertThat(codec.read(layout.key(record), bytes)).isEqualTo(record);
    }
}
