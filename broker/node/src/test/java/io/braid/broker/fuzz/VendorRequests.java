package io.braid.broker.fuzz;

import io.braid.broker.feed.FeedApis;
import io.braid.broker.operator.OperatorApis;
import io.braid.controller.Command;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.controller.state.RequestId;
import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.watch.WatchApi;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;

/** Generates the bodies of Braid's own requests from a table of their layouts. */
final class VendorRequests {
    static final ApiCatalog CATALOG = FeedApis.addTo(
                    WatchApi.addTo(PageApis.addTo(ScanApis.addTo(KeyApis.addTo(ApiCatalog.builder())))))
            .build();

    /** The fields of each request as type:name. The name selects the plausible value. */
    private static final Map<Short, String> LAYOUTS = Map.ofEntries(
            Map.entry(OperatorApis.DESCRIBE_SHARDS, "string:topic"),
            Map.entry(OperatorApis.SHARD_STATS, "varint:broker_id"),
            Map.entry(OperatorApis.DESCRIBE_HEALTH, "varint:broker_id"),
            Map.entry(OperatorApis.DESCRIBE_BALANCER, ""),
            Map.entry(OperatorApis.DESCRIBE_STORAGE, ""),
            Map.entry(OperatorApis.UPLOAD_SHARDS, ""),
            Map.entry(OperatorApis.LIST_QUEUES, "string:prefix string:after varint:count"),
            Map.entry(OperatorApis.DESCRIBE_QUEUES, "string:group string:topic varint:count"),
            Map.entry(OperatorApis.CREATE_BACKUP, "string:after"),
            Map.entry(OperatorApis.LIST_BACKUPS, "string:after"),
            Map.entry(OperatorApis.VERIFY_BACKUP, "string:after"),
            Map.entry(OperatorApis.HOLD_BACKUP, "string:after string:group int64:version"),
            Map.entry(OperatorApis.REDRIVE_QUEUES, "string:group string:topic"),
            Map.entry(OperatorApis.DESCRIBE_MIRRORS, "string:prefix varint:from varint:count"),
            Map.entry(OperatorApis.MIRROR_TOPICS, "string:link string:prefix boolean:prefixed string:after"),
            // The operator never sends this request, because the node would connect to a generated address.
            Map.entry(
                    OperatorApis.ALTER_MIRROR,
                    "varint:action string:link present:source string:source present:settings strings:setting present:prefixes strings:prefix present:rate varint:rate string:prefix boolean:prefixed"),
            Map.entry(ScanApis.SCAN_FETCH, "scan:request"),
            Map.entry(ScanApis.LOCATE_OFFSETS, "locate:request"),
            Map.entry(KeyApis.APPEND_KEYS, "string:after changes:topic"),
            Map.entry(KeyApis.READ_KEYS, "keys:topic"),
            Map.entry(ScanApis.LIST_MATCHES, "matches:request"),
            Map.entry(OperatorApis.DESCRIBE_MOVES, "string:topic"),
            Map.entry(
                    OperatorApis.START_RESTORE,
                    "string:topic boolean:prefixed string:topic present:shards varint:partition boolean:groups varint:action string:after boolean:validate_only"),
            Map.entry(OperatorApis.END_RESTORE, "string:after boolean:cancel"),
            Map.entry(OperatorApis.LIST_RESTORES, ""),
            Map.entry(
                    OperatorApis.ERASE,
                    "int64:version string:spare_prefix boolean:prefixed strings:after varint:max_ms present:validate_only"),
            Map.entry(OperatorApis.LIST_ERASURES, "string:after string:after varint:count"),
            Map.entry(OperatorApis.ALTER_ERASURES, "varint:action string:after string:after"),
            Map.entry(
                    FeedApis.SYNC_ERASURES,
                    "varint:broker_id strings:prefix int64:version int64:version string:link present:outcomes int64:version boolean:ended string:after present:wanted int64:version"),
            Map.entry(OperatorApis.RESTART_CHECK, "varint:broker_id"),
            Map.entry(OperatorApis.SUBMIT_COMMAND, "command:proposal"),
            Map.entry(WatchApi.KEY, "int64:version int32:max_wait_ms strings:topic strings:topic"),
            Map.entry(WatchApi.DIRECT_KEY, "int64:version int32:max_wait_ms strings:topic strings:topic"),
            Map.entry(FeedApis.PARTITION_CHANGES, "varint:broker_id strings:prefix cursors:partition"),
            Map.entry(FeedApis.OFFSET_CHANGES, "varint:broker_id strings:prefix cursors:partition"),
            Map.entry(
                    FeedApis.SHARD_PARTITIONS,
                    "varint:broker_id strings:prefix varint:partition int64:version int64:version int64:version varint:partition"),
            Map.entry(FeedApis.TOPIC_CHANGES, "varint:broker_id strings:prefix int64:version string:after"),
            Map.entry(FeedApis.RULES, "varint:broker_id strings:prefix string:after"),
            Map.entry(
                    FeedApis.SCHEMAS,
                    "varint:broker_id strings:prefix strings:topic string:after varint:partition int64:version boolean:texts"),
            Map.entry(PageApis.GROUPS, "string:prefix string:after strings:states_filter strings:types_filter"),
            Map.entry(ScanApis.RESUME_POINTS, "string:group_id string:member_id points:member_epoch"),
            Map.entry(PageApis.GROUP_MEMBERS, "string:group_id varint:from"),
            Map.entry(PageApis.GROUP_PARTITIONS, "string:group_id string:after varint:partition boolean:sums_only"),
            Map.entry(
                    PageApis.TOPIC_SUMS,
                    "string:prefix string:separator boolean:stored string:after varint:partition string:after varint:partition"),
            Map.entry(PageApis.DELETE_TOPICS, "string:spare_prefix string:after varint:max_ms"),
            Map.entry(PageApis.TRANSACTIONS, "string:after 2:LIST_TRANSACTIONS"),
            Map.entry(PageApis.SCHEMA_REGISTRY, "rest:topic"),
            Map.entry(PageApis.ACLS, "string:after 3:DESCRIBE_ACLS"),
            Map.entry(PageApis.QUOTAS, "string:after 1:DESCRIBE_CLIENT_QUOTAS"));

    private VendorRequests() {}

    /** Returns the API with this key; fails if the fuzzer does not know a key that the node advertises. */
    static Api api(short key) {
        return CATALOG.api(key)
                .or(() -> OperatorApis.CATALOG.api(key))
                .filter(api -> LAYOUTS.containsKey(key))
                .orElseThrow(
                        () -> new IllegalStateException("add the layout of vendor request " + key + " to the fuzzer"));
    }

    static Set<Short> keys() {
        return new TreeSet<>(LAYOUTS.keySet());
    }

    static String layout(short key) {
        return LAYOUTS.get(api(key).key());
    }

    static byte[] body(short key, Choices choices, FieldValues values) {
        ByteWriter out = new ByteWriter();
        for (String field : LAYOUTS.get(key).split(" ", -1)) {
            if (field.isEmpty()) {
                continue;
            }
            String type = field.substring(0, field.indexOf(':'));
            String name = field.substring(type.length() + 1);
            switch (type) {
                case "string" -> out.writeBytes(OddStrings.encode(choices.string(values.string("", name))));
                case "strings" -> {
                    int count = choices.odd() ? choices.size(30_000) : choices.below(3);
                    out.writeVarint(count);
                    for (int i = 0; i < count; i++) {
                        out.writeBytes(OddStrings.encode(
                                i < 3 ? choices.string(values.string("", name)) : values.string("", name)));
                    }
                }
                case "cursors" -> {
                    int count = choices.odd() ? choices.size(30_000) : choices.below(3);
                    out.writeVarint(count);
                    for (int i = 0; i < count; i++) {
                        out.writeVarint((int) choices.number(values.number(name), Integer.SIZE));
                        out.writeLong(choices.number(1, Long.SIZE));
                        out.writeVarlong(choices.number(0, Long.SIZE));
                    }
                }
                case "rest" -> registryCall(out, choices, values.string("", name));
                case "present" -> out.writeBoolean(true);
                case "boolean" -> out.writeBoolean(values.bool(name));
                case "varint" -> out.writeVarint((int) choices.number(values.number(name), Integer.SIZE));
                case "int32" -> out.writeInt32((int) choices.number(values.number(name), Integer.SIZE));
                case "int64" -> out.writeLong(choices.number(values.number(name), Long.SIZE));
                case "points" -> resumePoints(out, choices, values, name);
                case "scan" -> new ScanRequests(out, choices, values).writeScan();
                case "matches" -> new ScanRequests(out, choices, values).writeListMatches();
                case "locate" -> new ScanRequests(out, choices, values).writeLocate();
                case "keys" -> readKeys(out, choices, values, name);
                case "changes" -> keyChanges(out, choices, values, name);
                case "command" -> out.writeBytes(proposal(choices));
                default -> { // an enclosed Kafka request; the type is its version
                    ApiKeys enclosed = ApiKeys.valueOf(name);
                    values.nextRequest(enclosed);
                    out.writeBytes(new SchemaWriter(choices, values)
                            .write(enclosed.messageType.requestSchemas()[Integer.parseInt(type)]));
                }
            }
        }
        out.writeNoTaggedFields();
        return out.toByteArray();
    }

    private static void registryCall(ByteWriter out, Choices choices, String topic) {
        List<String> methods = List.of("GET", "POST", "PUT", "DELETE");
        List<String> paths = List.of("/subjects/%s/versions", "/subjects/%s", "/config/%s", "/schemas/required/%s");
        for (String field : List.of(
                methods.get(choices.below(methods.size())),
                paths.get(choices.below(paths.size())).formatted(topic),
                "{\"schemaType\":\"JSON\",\"schema\":\"{}\",\"compatibility\":\"FULL\"}")) {
            out.writeBytes(OddStrings.encode(choices.string(field)));
        }
    }

    private static void keyChanges(ByteWriter out, Choices choices, FieldValues values, String topic) {
        int keys = choices.odd() ? choices.size(30_000) : 1 + choices.below(3);
        out.writeVarint(keys);
        for (int i = 0; i < keys; i++) {
            String name = values.string("", topic);
            out.writeBytes(OddStrings.encode(i < 3 ? choices.string(name) : name));
            out.writeBytes(("k" + i).getBytes(StandardCharsets.UTF_8));
            boolean versioned = i < 3 && choices.oneIn(4);
            out.writeBoolean(versioned);
            if (versioned) {
                out.writeBytes(OddStrings.encode(choices.string(values.topicId() + ".1.none")));
            }
            out.writeBoolean(false); // ifExists
            out.writeVarint(1); // one record with a value and no headers
            out.writeBoolean(true);
            out.writeBytes(new byte[1]);
            out.writeVarint(0);
            out.writeSigned(i < 3 ? choices.number(-1, Long.SIZE) : -1);
        }
    }

    private static void readKeys(ByteWriter out, Choices choices, FieldValues values, String topic) {
        out.writeSigned(choices.number(choices.pick(KeyApis.ANY_BROKER, FuzzedNode.ID), Integer.SIZE));
        out.writeBytes(OddStrings.encode(choices.string(values.string("", topic))));
        boolean resumes = choices.oneIn(3);
        int keys = choices.odd() ? choices.size(30_000) : resumes ? 1 : choices.below(3);
        out.writeVarint(keys);
        for (int i = 0; i < keys; i++) {
            out.writeBytes((i == 0 ? "" : "k" + i).getBytes(StandardCharsets.UTF_8));
        }
        out.writeSigned(choices.number(choices.between(-1, 0), Integer.SIZE));
        out.writeBoolean(choices.oneIn(2));
        out.writeSigned(choices.number(resumes ? -1 : choices.between(-1, 0), Long.SIZE));
        out.writeUuid(resumes ? values.topicId() : Uuid.ZERO_UUID);
        for (int bits : new int[] {Long.SIZE, Integer.SIZE}) { // the position's offsets, and their leader epochs
            int partitions = choices.odd() ? choices.size(30_000) : resumes ? 1 : 0;
            out.writeVarint(partitions);
            for (int i = 0; i < partitions; i++) {
                out.writeVarint((int) choices.number(i, Integer.SIZE));
                out.writeVarlong(choices.number(choices.below(10), bits));
            }
        }
        out.writeSigned(choices.number(10, Integer.SIZE));
        out.writeSigned(choices.number(values.number("max_bytes"), Integer.SIZE));
    }

    /** Writes the fields of a ResumePoints request from the member epoch on. */
    private static void resumePoints(ByteWriter out, Choices choices, FieldValues values, String epoch) {
        out.writeSigned(choices.number(values.number(epoch), Integer.SIZE));
        out.writeUuid(values.topicId());
        RangeSet.range(0, (int) choices.number(1, Integer.SIZE)).write(out);
        out.writeBoolean(choices.oneIn(2));
        int points = choices.odd() ? choices.size(30_000) : choices.below(3);
        out.writeVarint(points);
        for (int i = 0; i < points; i++) {
            RangeSet.range(i, (int) choices.number(i + 1L, Integer.SIZE)).write(out);
            out.writeVarint(1); // one position: shard, offset and epoch
            for (int bits : new int[] {Integer.SIZE, Long.SIZE, Integer.SIZE}) {
                out.writeSigned(choices.number(0, bits));
            }
            RangeSet.range(0, choices.below(2)).write(out);
            out.writeBoolean(false); // no named exceptions
            out.writeVarint(0); // no fences
        }
    }

    private static byte[] proposal(Choices choices) {
        int id = (int) choices.number(choices.below(3), Integer.SIZE);
        Command command = choices.pick(
                new Command.CordonBroker(id, choices.oneIn(2)),
                new Command.UnregisterBroker(id),
                new Command.AlterPool(id, (int) choices.number(1, Integer.SIZE), Optional.of(choices.oneIn(2))),
                new Command.ElectLeaders(choices.pick(Command.Election.values()), List.of(id)),
                new Command.MoveShards(List.of(
                        new Command.ShardMove(id, List.of((int) choices.number(FuzzedNode.ID, Integer.SIZE))))));
        byte[] bytes = ProposalCodec.encode(new Proposal(new RequestId(Uuid.ONE_UUID, 1, 0), command));
        return choices.oneIn(2) ? Mutations.mutate(choices, bytes) : bytes;
    }
}
