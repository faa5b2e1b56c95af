package io.braid.broker.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.fuzz.LargeRequest.Keys;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every list of every advertised API at two sizes, and compares the node's work. An API without lists gets long strings and many
 * tagged fields instead. Work is the CPU time of the node's own threads, so it excludes waiting, other processes, the compiler and the
 * garbage collector.
 */
@Tag("release")
class RequestScalingTest {
    private static final int SMALL = 1_000;
    private static final int LARGE = 10 * SMALL;

    /** Linear work grows by a factor of 10, and quadratic work by 100. */
    private static final int MAX_GROWTH = 30;

    /** Covers the node's background tasks. It allows about one nanosecond for each pair of elements. */
    private static final long NOISE_NS = 50_000_000;

    /** Superlinear work recurs in every attempt, and noise does not. */
    private static final int ATTEMPTS = 4;

    private static final Set<ApiKeys> SPLIT_BY_GATEWAYS = Set.of(
            ApiKeys.PRODUCE,
            ApiKeys.FETCH,
            ApiKeys.LIST_OFFSETS,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            ApiKeys.DESCRIBE_PRODUCERS,
            ApiKeys.WRITE_TXN_MARKERS,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.DESCRIBE_TRANSACTIONS,
            ApiKeys.SHARE_FETCH,
            ApiKeys.SHARE_ACKNOWLEDGE);

    /** The requests that create the resources for a deletion. Version 1 of Metadata creates missing topics. */
    private static final Map<Short, ApiKeys> CREATORS =
            Map.of(ApiKeys.DELETE_TOPICS.id, ApiKeys.METADATA, ApiKeys.DELETE_ACLS.id, ApiKeys.CREATE_ACLS);

    private record Case(short key, short version, RequestShape field, Keys keys, int listener) {
        /** Only requests with lists are sent with cluster permissions, because none of them can disable the node. */
        User user() {
            return ApiKeys.hasId(key) && field.baseType().equals("ARRAY") ? User.OPERATOR : User.TENANT;
        }

        @Override
        public String toString() {
            String api = ApiKeys.hasId(key)
                    ? ApiKeys.forId(key).name()
                    : VendorRequests.api(key).name();
            return api + field.path() + " version=" + version + " keys=" + keys + " listener=" + listener;
        }
    }

    private final Findings findings = new Findings(0, System.out);
    private FuzzedNode node;
    private Uuid topicId;
    private int requests;
    private int responses;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void workGrowsLinearlyWithTheSizeOfEveryRequest(@TempDir Path directory) throws Exception {
        try (FuzzedNode started = new FuzzedNode(directory, findings);
                Admin admin = Admin.create(User.STEADY.clientSettings(started))) {
            node = started;
            var unused = new Resources(admin);
            topicId = admin.createTopics(List.of(new NewTopic(LargeRequest.TOPIC, LARGE, (short) 1)))
                    .topicId(LargeRequest.TOPIC)
                    .get();
            for (ApiVersion api : advertised()) {
                for (Case next : cases(api)) {
                    if (next.toString().matches(System.getProperty("braid.scaling.cases", ".*"))) {
                        check(next);
                    }
                }
            }
        }

        assertThat(findings.reports()).isEmpty();
        assertThat(responses).as("requests that the node decoded").isGreaterThan(requests * 3 / 4);
    }

    /** Returns DeleteTopics last, because it may delete the topic. */
    private List<ApiVersion> advertised() throws IOException {
        try (KafkaConnection connection = new KafkaConnection(node.kafkaPort(0))) {
            return connection.call(new ApiVersionsRequestData(), 0, new ApiVersionsResponseData()).apiKeys().stream()
                    .sorted(Comparator.comparing(api -> api.apiKey() == ApiKeys.DELETE_TOPICS.id))
                    .toList();
        }
    }

    /** Uses the oldest version that has each field, and again the oldest in which the field contains ids. */
    private static List<Case> cases(ApiVersion api) {
        short key = api.apiKey();
        short oldest = ApiKeys.hasId(key)
                ? (short) Math.max(api.minVersion(), ApiKeys.forId(key).oldestVersion())
                : 0;
        int listeners = ApiKeys.hasId(key) && SPLIT_BY_GATEWAYS.contains(ApiKeys.forId(key)) ? 2 : 1;
        List<Case> cases = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (short version = oldest; version <= api.maxVersion(); version++) {
            RequestShape request = RequestShape.of(key, version);
            List<RequestShape> lists = fields(request, "ARRAY");
            for (RequestShape field : lists.isEmpty() ? fields(request, "STRING|TAGS") : lists) {
                if (seen.add(field.path() + fields(field, "UUID").size())) {
                    for (Keys keys : lists.isEmpty() ? List.of(Keys.CONSECUTIVE) : List.of(Keys.values())) {
                        for (int listener = 0; listener < listeners; listener++) {
                            cases.add(new Case(key, version, field, keys, listener));
                        }
                    }
                }
            }
        }
        assertThat(cases).as("the cases of API %d", key).isNotEmpty();
        return cases;
    }

    private static List<RequestShape> fields(RequestShape shape, String types) {
        return shape.all().filter(field -> field.baseType().matches(types)).toList();
    }

    private void check(Case next) throws Exception {
        findings.onInput(next::toString);
        List<String> attempts = new ArrayList<>();
        while (attempts.size() < ATTEMPTS) {
            long largeNs =
                    work(next, LARGE, attempts.size()); // first, so that class loading cannot inflate the baseline
            long smallNs = work(next, SMALL, attempts.size());
            if (largeNs <= MAX_GROWTH * smallNs + NOISE_NS) {
                return;
            }
            attempts.add(smallNs / 1000 + " us, then " + largeNs / 1000 + " us");
        }
        findings.add("superlinear work for " + next, attempts.toString());
    }

    private long work(Case next, int size, int attempt) throws Exception {
        if (CREATORS.containsKey(next.key()) && next.keys() != Keys.EQUAL) {
            RequestShape list = fields(RequestShape.of(CREATORS.get(next.key()).id, (short) 1), "ARRAY")
                    .get(0);
            var unused = work(new Case(CREATORS.get(next.key()).id, (short) 1, list, next.keys(), 0), size, attempt);
        }
        requests++;
        String prefix = Safeguards.SPARE_PREFIX + size + "." + attempt + "."; // a repeated creation would do less work
        byte[] body = new LargeRequest(next.field(), size, next.keys(), prefix, topicId, User.PREFIX + requests)
                .write(RequestShape.of(next.key(), next.version()));
        try (KafkaConnection connection = new KafkaConnection(node.kafkaPort(next.listener()))) {
            connection.authenticate(next.user());
            node.measure(NodeProbe.CPU_NS);
            try {
                connection.send(next.key(), next.version(), body);
                connection.receiveFrame(FuzzedNode.TIMEOUT);
                responses++;
            } catch (EOFException | SocketException rejected) {
                assertThat(node.isAlive()).as(node::lastLogLines).isTrue();
            }
            return node.measure(NodeProbe.CPU_NS);
        }
    }
}
