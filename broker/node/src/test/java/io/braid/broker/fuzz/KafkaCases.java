package io.braid.broker.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.braid.broker.operator.OperatorApis;
import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.InvalidRequestException;
import io.braid.protocol.RequestDecoder;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.watch.WatchApi;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Sends generated requests of every API that the node advertises, alone or in the order in which clients use them. Owned by the fuzzing thread. */
final class KafkaCases implements AutoCloseable {
    private static final List<ApiKeys> TRANSACTION = List.of(
            ApiKeys.INIT_PRODUCER_ID,
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.PRODUCE,
            ApiKeys.ADD_OFFSETS_TO_TXN,
            ApiKeys.TXN_OFFSET_COMMIT,
            ApiKeys.END_TXN,
            ApiKeys.FETCH);
    private static final List<ApiKeys> RECORDS =
            List.of(ApiKeys.PRODUCE, ApiKeys.PRODUCE, ApiKeys.FETCH, ApiKeys.FETCH, ApiKeys.LIST_OFFSETS);
    private static final List<ApiKeys> CLASSIC_GROUP = List.of(
            ApiKeys.JOIN_GROUP,
            ApiKeys.JOIN_GROUP,
            ApiKeys.SYNC_GROUP,
            ApiKeys.HEARTBEAT,
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.LEAVE_GROUP);
    private static final List<ApiKeys> CONSUMER_GROUP = List.of(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.CONSUMER_GROUP_DESCRIBE);
    private static final List<ApiKeys> STREAMS_GROUP = List.of(
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            ApiKeys.STREAMS_GROUP_DESCRIBE);

    private static final List<ApiKeys> SHARE_GROUP = List.of(
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
            ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
            ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            ApiKeys.SHARE_GROUP_DESCRIBE);
    private static final List<ApiKeys> QUEUE = List.of(
            ApiKeys.SHARE_FETCH,
            ApiKeys.PRODUCE,
            ApiKeys.SHARE_FETCH,
            ApiKeys.SHARE_ACKNOWLEDGE,
            ApiKeys.SHARE_FETCH,
            ApiKeys.SHARE_ACKNOWLEDGE);
    private static final List<ApiKeys> DELEGATION_TOKEN =
            List.of(ApiKeys.CREATE_DELEGATION_TOKEN, ApiKeys.RENEW_DELEGATION_TOKEN, ApiKeys.EXPIRE_DELEGATION_TOKEN);

    private static final List<ApiKeys> TELEMETRY = List.of(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, ApiKeys.PUSH_TELEMETRY);

    /** Requests that may legitimately wait for as long as they specify. The fuzzer abandons them after {@link #SHORT_WAIT}. */
    private static final Set<Short> LONG_POLLS = Set.of(
            ApiKeys.FETCH.id,
            ApiKeys.SHARE_FETCH.id,
            ApiKeys.JOIN_GROUP.id,
            ApiKeys.SYNC_GROUP.id,
            WatchApi.KEY,
            ScanApis.SCAN_FETCH);

    /** The fuzzer never changes the quorum: a generated voter would make the node connect to a generated address. */
    private static final Set<Short> VOTER_CHANGES =
            Set.of(ApiKeys.ADD_RAFT_VOTER.id, ApiKeys.REMOVE_RAFT_VOTER.id, ApiKeys.UPDATE_RAFT_VOTER.id);

    private static final Duration SHORT_WAIT = Duration.ofMillis(100);

    private record Route(User user, int listener) {}

    private final FuzzedNode node;
    private final Resources resources;
    private final Findings findings;
    private final Coverage coverage;
    private final Map<Short, Api> apis = new TreeMap<>();
    private final Map<Route, KafkaConnection> connections = new HashMap<>();

    KafkaCases(FuzzedNode node, Resources resources, Findings findings, Coverage coverage) throws IOException {
        this.node = node;
        this.resources = resources;
        this.findings = findings;
        this.coverage = coverage;
        var advertised = connection(new Route(User.TENANT, 0))
                .call(new ApiVersionsRequestData(), 0, new ApiVersionsResponseData());
        for (var api : advertised.apiKeys()) {
            short key = api.apiKey();
            if (key >= ApiCatalog.FIRST_VENDOR_KEY) {
                apis.put(key, VendorRequests.api(key));
            } else if (!VOTER_CHANGES.contains(key)) {
                ApiKeys kafka = ApiKeys.forId(key);
                short min = (short) Math.max(api.minVersion(), kafka.oldestVersion());
                apis.put(
                        key,
                        ApiCatalog.builder()
                                .kafka(kafka, min, api.maxVersion())
                                .build()
                                .api(key)
                                .orElseThrow());
            }
        }
    }

    /** Sends one request. The APIs take turns, so that even a short run covers all of them. */
    void single(Choices choices, long turn) throws IOException {
        Api api = List.copyOf(apis.values()).get((int) (turn % apis.size()));
        request(choices, api, new FieldValues(choices, resources, choices.oneIn(2)), choices.below(2));
    }

    /** Sends requests that build on each other's responses. */
    void sequence(Choices choices) throws IOException {
        List<ApiKeys> steps = choices.pick(List.of(
                TRANSACTION,
                RECORDS,
                RECORDS,
                CLASSIC_GROUP,
                CONSUMER_GROUP,
                STREAMS_GROUP,
                SHARE_GROUP,
                QUEUE,
                DELEGATION_TOKEN,
                TELEMETRY));
        FieldValues values = new FieldValues(choices, resources, steps.equals(TRANSACTION));
        int listener = choices.below(2);
        for (ApiKeys step : steps) {
            choices.nextMessage(step == steps.get(0));
            request(choices, apis.get(choices.oneIn(12) ? choices.pick(steps).id : step.id), values, listener);
        }
    }

    /** Sends a frame with an odd length, version or client id on a new connection, before or after authentication. */
    void frame(Choices choices) throws IOException {
        Api api = choices.pick(List.copyOf(apis.values()));
        byte[] body = body(choices, api, api.maxVersion(), new FieldValues(choices, resources, false));
        byte[] header = KafkaConnection.header(
                api.key(),
                (short) choices.number(choices.oneIn(4) ? choices.below(20) : api.maxVersion(), Short.SIZE),
                OddStrings.encode(OddStrings.next(choices, "fuzzer")));
        int length = (int) choices.number(header.length + (long) body.length, Integer.SIZE);
        findings.onInput(() -> "frame of length " + length + " with the header " + new String(header, ISO_8859_1)
                + " and " + describe(api, api.maxVersion(), body));
        try (KafkaConnection connection = new KafkaConnection(node.kafkaPort(choices.below(2)))) {
            if (!choices.oneIn(3)) {
                connection.authenticate(User.TENANT);
            }
            try {
                connection.sendRaw(ByteBuffer.allocate(Integer.BYTES + header.length + body.length)
                        .putInt(length)
                        .put(header)
                        .put(body)
                        .array());
                connection.receiveFrame(SHORT_WAIT);
            } catch (IOException expected) {
                // The node may close the connection or wait for the rest of the frame.
            }
        }
    }

    private void request(Choices choices, Api api, FieldValues values, int listener) throws IOException {
        short version =
                choices.oneIn(3) ? api.maxVersion() : (short) choices.between(api.minVersion(), api.maxVersion());
        byte[] valid = body(choices, api, version, values);
        boolean mutated = choices.oneIn(10);
        byte[] body = mutated ? Mutations.mutate(choices, valid) : valid;
        Optional<ApiMessage> decoded = decode(api, version, body);
        Route route = new Route(
                decoded.filter(Safeguards::permitsOperator).isPresent() ? User.OPERATOR : User.TENANT, listener);
        boolean mayNotRespond = LONG_POLLS.contains(api.key())
                || (decoded.orElse(null) instanceof ProduceRequestData produce && produce.acks() == 0);
        KafkaConnection connection = connection(route);
        findings.onInput(() -> route + (mutated ? " mutated " : " ") + describe(api, version, body));
        boolean succeeded = false;
        try {
            connection.send(api.key(), version, body);
            Optional<ByteBuffer> response =
                    connection.receive(api.key(), version, mayNotRespond ? SHORT_WAIT : FuzzedNode.TIMEOUT);
            // The node responds to an ApiVersions request that it cannot parse in version 0.
            if (response.isPresent() && !(mutated && api.key() == ApiKeys.API_VERSIONS.id)) {
                succeeded = new ResponseCheck(api, values, findings).check(version, response.get());
            }
            if (api.name().startsWith("SASL")) { // the connection is no longer authenticated
                connections.remove(route).close();
            }
        } catch (IOException e) { // closing the connection is the regular reaction to a malformed request
            if (e instanceof SocketTimeoutException && !mayNotRespond) {
                findings.add(api.name() + " got no response", "");
            }
            connections.remove(route).close();
        }
        coverage.add(api.name(), succeeded);
    }

    private static byte[] body(Choices choices, Api api, short version, FieldValues values) {
        if (api.key() >= ApiCatalog.FIRST_VENDOR_KEY) {
            return VendorRequests.body(api.key(), choices, values);
        }
        ApiKeys key = ApiKeys.forId(api.key());
        values.nextRequest(key);
        return new SchemaWriter(choices, values).write(key.messageType.requestSchemas()[version]);
    }

    /** Decodes a Kafka request or an operator's request as the node will. Returns nothing for a malformed or other request. */
    private static Optional<ApiMessage> decode(Api api, short version, byte[] body) {
        ApiCatalog catalog = ApiKeys.hasId(api.key())
                ? ApiCatalog.builder().kafka(ApiKeys.forId(api.key())).build()
                : OperatorApis.CATALOG;
        byte[] header = KafkaConnection.header(api.key(), version, new byte[0]);
        try {
            return Optional.of(new RequestDecoder(catalog, Integer.MAX_VALUE)
                    .decode(ByteBuffer.allocate(header.length + body.length)
                            .put(header)
                            .put(body)
                            .flip())
                    .body());
        } catch (InvalidRequestException e) {
            return Optional.empty();
        }
    }

    private static String describe(Api api, short version, byte[] body) {
        String start = api.name() + " v" + version + " of " + body.length + " bytes ";
        String hex = HexFormat.of().formatHex(body, 0, Math.min(body.length, 400));
        try {
            return start
                    + (ApiKeys.hasId(api.key())
                            ? ApiKeys.forId(api.key())
                                            .messageType
                                            .requestSchemas()[version]
                                            .read(ByteBuffer.wrap(body)) + " "
                            : "")
                    + hex;
        } catch (RuntimeException malformed) {
            return start + hex;
        }
    }

    private KafkaConnection connection(Route route) throws IOException {
        KafkaConnection connection = connections.get(route);
        if (connection == null) {
            connection = new KafkaConnection(node.kafkaPort(route.listener()));
            connections.put(route, connection);
            connection.authenticate(route.user());
        }
        return connection;
    }

    @Override
    public void close() throws IOException {
        for (KafkaConnection connection : connections.values()) {
            connection.close();
        }
    }
}
