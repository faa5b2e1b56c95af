package io.braid.broker.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.protocol.message.ByteWriter;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * Writes a plausible request in which one field is large. The other fields refer to {@link #TOPIC} and to one group.
 *
 * @param large a list, a string or the tagged fields
 * @param size the number of elements or characters in that field
 * @param prefix the start of the generated names
 */
record LargeRequest(RequestShape large, int size, Keys keys, String prefix, Uuid topicId, String group) {
    static final String TOPIC = User.PREFIX + "wide";

    /** The element number of fields that are not keys of the large list. */
    private static final int FIXED = -1;

    private static final byte[] BATCH =
            Utils.toArray(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]))
                    .buffer());

    /** Handlers reject a first request early unless these lists are empty. */
    private static final Set<String> EMPTY = Set.of(
            "assignments",
            "forgotten_topics_data",
            "acknowledgement_batches",
            "topic_partitions",
            "active_tasks",
            "standby_tasks",
            "warmup_tasks",
            "source_topic_regex",
            "copartition_groups",
            "repartition_source_topics",
            "repartition_sink_topics",
            "state_changelog_topics");

    private static final Set<String> NULL = Set.of(
            "group_instance_id",
            "instance_id",
            "subscribed_topic_regex",
            "server_assignor",
            "transactional_id",
            "cluster_id");

    /** The keys of the large list's elements. */
    enum Keys {
        CONSECUTIVE,
        /** Distinct names and ids with one hash code, and numbers that share the lower bits of their mixed hash. */
        COLLIDING,
        EQUAL
    }

    byte[] write(RequestShape request) {
        return contents(request, FIXED);
    }

    private byte[] contents(RequestShape shape, int element) {
        ByteWriter out = new ByteWriter();
        shape.fields().forEach(field -> write(out, field, element));
        return out.toByteArray();
    }

    private boolean isLarge(RequestShape shape) {
        return shape.path().equals(large.path()) && shape.type().equals(large.type());
    }

    private void write(ByteWriter out, RequestShape shape, int element) {
        switch (shape.baseType()) {
            case "STRUCT" -> {
                if (shape.type().contains("NULLABLE")) {
                    out.writeByte(1);
                }
                shape.fields().forEach(field -> write(out, field, element));
            }
            case "ARRAY" -> writeArray(out, shape, element);
            case "TAGS" -> writeTags(out, isLarge(shape) ? size : 0);
            case "BOOLEAN" -> out.writeBoolean(shape.name().equals("validate_only"));
            case "PRESENT" -> out.writeBoolean(true);
            case "INT8" -> out.writeByte(number(shape, element));
            case "INT16", "UINT16" -> out.writeInt16((short) number(shape, element));
            case "INT32" -> out.writeInt32(number(shape, element));
            case "INT64" -> out.writeLong(number(shape, element));
            case "VARINT" -> out.writeVarint(number(shape, element));
            case "SIGNED" -> out.writeSigned(number(shape, element));
            case "FLOAT64" -> out.writeLong(Double.doubleToLongBits(1e9));
            case "UUID" ->
                out.writeUuid(
                        element == FIXED ? topicId : new Uuid(keys == Keys.COLLIDING ? element + 2 : 1, element + 2));
            case "STRING" -> writeString(out, shape, element);
            case "BYTES", "COMMAND" ->
                writeBytes(out, shape, shape.fields().isEmpty() ? new byte[32] : contents(shape, FIXED));
            case "RECORDS" -> writeBytes(out, shape, BATCH);
            default -> throw new IllegalArgumentException("add the layout of " + shape.type() + " to RequestShape");
        }
    }

    private void writeArray(ByteWriter out, RequestShape array, int element) {
        if (isLarge(array)) {
            writeLength(out, array, size);
            for (int i = 0; i < size; i++) {
                for (RequestShape field : array.fields()) {
                    write(out, field, keys == Keys.EQUAL ? FIXED : i);
                }
            }
        } else if (EMPTY.contains(array.name()) && !large.path().startsWith(array.path())) {
            writeLength(out, array, 0);
        } else {
            writeLength(out, array, 1);
            // The key of a quota is itself a list.
            array.fields().forEach(field -> write(out, field, array.name().equals("entity") ? element : FIXED));
        }
    }

    private static void writeTags(ByteWriter out, int count) {
        out.writeVarint(count);
        for (int i = 0; i < count; i++) {
            out.writeVarint(20_000 + i); // above all known tags
            out.writeVarint(0);
        }
    }

    private void writeString(ByteWriter out, RequestShape shape, int element) {
        if (isLarge(shape)) {
            writeBytes(out, shape, (User.PREFIX + "a.".repeat(size / 2)).getBytes(UTF_8));
        } else if (shape.type().contains("NULLABLE") && NULL.contains(shape.name())) {
            writeLength(out, shape, -1);
        } else {
            writeBytes(out, shape, string(shape, element).getBytes(UTF_8));
        }
    }

    private static void writeBytes(ByteWriter out, RequestShape shape, byte[] bytes) {
        writeLength(out, shape, bytes.length);
        out.writeRaw(bytes);
    }

    private static void writeLength(ByteWriter out, RequestShape shape, int length) {
        if (shape.type().startsWith("COMPACT")) {
            out.writeVarint(length + 1);
        } else if (shape.type().startsWith("VENDOR")) {
            out.writeVarint(length);
        } else if (shape.baseType().equals("STRING")) {
            out.writeInt16((short) length);
        } else {
            out.writeInt32(length);
        }
    }

    private int number(RequestShape shape, int element) {
        int key = Math.max(0, element) * (keys == Keys.COLLIDING ? 0x10001 : 1);
        return switch (shape.name()) {
            case "partition",
                    "partitions",
                    "partition_index",
                    "partition_indexes",
                    "index",
                    "producer_id",
                    "producer_id_filters",
                    "first_offset",
                    "last_offset" -> key;
            case "broker_id", "broker_ids", "replicas" -> FuzzedNode.ID + key;
            case "num_partitions",
                    "replication_factor",
                    "replica_id",
                    "current_leader_epoch",
                    "last_fetched_epoch",
                    "generation_id_or_member_epoch",
                    "retention_time_ms",
                    "timestamp" -> -1;
            case "acks",
                    "max_records",
                    "count",
                    "gap",
                    "length",
                    "mechanism",
                    "acknowledge_types",
                    "subscription_version",
                    "upgrade_type",
                    "rebalance_timeout_ms" -> 1;
            case "resource_type", "resource_type_filter", "resource_types" -> 2; // topic
            case "resource_pattern_type", "pattern_type_filter", "operation", "permission_type" ->
                3; // literal, read, allow
            case "iterations",
                    "timeout_ms",
                    "session_timeout_ms",
                    "max_bytes",
                    "partition_max_bytes",
                    "response_partition_limit" -> 10_000;
            default -> 0;
        };
    }

    private String string(RequestShape shape, int element) {
        return switch (shape.name()) {
            case "protocol_type" -> "consumer";
            case "principal", "principal_filter" -> "User:" + Safeguards.SPARE_PREFIX;
            case "principal_type", "owner_principal_type" -> "User";
            case "host", "host_filter" -> "*";
            case "entity_type" -> "user";
            case "value" -> "86400000";
            case "after", "source", "pattern" -> "";
            default -> element == FIXED ? fixedName(shape) : key(element);
        };
    }

    private String fixedName(RequestShape shape) {
        return switch (shape.name()) {
            case "group_id", "transactional_id" -> group;
            // The old versions of JoinGroup admit a member without an id in one step.
            case "member_id" -> shape.type().equals("STRING") ? "" : "member";
            case "key" -> "producer_byte_rate";
            default -> shape.path().endsWith(".configs.name") ? "retention.ms" : TOPIC;
        };
    }

    private String key(int element) {
        String suffix = keys == Keys.COLLIDING
                ? Integer.toBinaryString(element | (1 << 15)).replace("0", "Aa").replace("1", "BB")
                : Integer.toString(element);
        return prefix + suffix;
    }
}
