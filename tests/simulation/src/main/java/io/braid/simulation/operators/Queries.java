package io.braid.simulation.operators;

import io.braid.image.TopicImage;
import io.braid.protocol.Api;
import io.braid.protocol.watch.WatchApi;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Requests;
import io.braid.simulation.records.GatewayWorkload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Sends every read-only API in random versions to random brokers. */
final class Queries extends Actor {
    static final String NO_UNKNOWN_ERROR = "no request fails with UNKNOWN_SERVER_ERROR";

    private static final int ATTEMPTS = 3;
    private static final Pattern UNKNOWN_ERROR = Pattern.compile("[eE]rror(Code)?=(-1|UNKNOWN_SERVER_ERROR)");

    private final Requests requests = new Requests();
    private final List<Api> apis;
    private final List<Query> unanswered = new ArrayList<>();
    private final Set<Short> sent = new HashSet<>();
    private final Map<Short, Short> maxVersions = new HashMap<>();

    private record Query(Machine broker, int port, ApiMessage request, short version) {}

    Queries(Cluster cluster) {
        super(cluster);
        apis = ApiUses.readOnly().stream()
                .filter(api -> api.key() != WatchApi.DIRECT_KEY || world.has("gateways"))
                .toList();
        // A gateway must give up before the request times out.
        cluster.settings.putIfAbsent("gateway.hold.ms", "2000");
    }

    /** Negotiates versions and finds the coordinators, as a client does. The lookup creates their topics. */
    void start() throws InterruptedException {
        requests.send(cluster.machine(1), 9092, new ApiVersionsRequestData(), (short) 0)
                .map(ApiVersionsResponseData.class::cast)
                .orElseThrow()
                .apiKeys()
                .forEach(api -> maxVersions.put(api.apiKey(), api.maxVersion()));
        for (byte type = 0; type <= 1; type++) {
            var request =
                    new FindCoordinatorRequestData().setKeyType(type).setCoordinatorKeys(List.of(SettingChanges.IDLE));
            var unused = requests.send(cluster.machine(1), request, ApiMessage.class);
        }
    }

    void sendAny(SeededRandom random) throws Exception {
        for (int i = 0; i < 3; i++) {
            Query query = create(random.pick(apis), random);
            if (!send(query)) {
                unanswered.add(query);
                return;
            }
        }
    }

    private Query create(Api api, SeededRandom random) throws IllegalAccessException {
        TopicImage topic =
                cluster.image().topic(random.pick(cluster.ledger.shared()).name).orElseThrow();
        short version = (short) random.between(api.minVersion(), maxVersions.getOrDefault(api.key(), api.maxVersion()));
        // Only gateways serve DirectBrokers.
        boolean gateway = world.has("gateways") && (api.key() == WatchApi.DIRECT_KEY || random.nextBoolean());
        return new Query(
                random.pick(cluster.machines),
                gateway ? GatewayWorkload.PORT : 9092,
                new RandomRequest(topic, random).create(api, version),
                version);
    }

    private boolean send(Query query) throws InterruptedException {
        sent.add(query.request.apiKey());
        Optional<ApiMessage> response = requests.send(query.broker, query.port, query.request, query.version);
        world.log(query + (response.isPresent() ? " got a response" : " got no response"));
        response.map(Object::toString).ifPresent(fields -> {
            world.tally.count("generated queries served");
            world.check(!UNKNOWN_ERROR.matcher(fields).find(), NO_UNKNOWN_ERROR, () -> query + " got " + fields);
        });
        return response.isPresent();
    }

    /** Repeats the queries that got no response during the faults, and sends the remaining APIs. */
    void verify(SeededRandom random) throws Exception {
        for (Api api : apis) {
            if (!sent.contains(api.key())) {
                unanswered.add(create(api, random));
            }
        }
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            for (Query query : List.copyOf(unanswered)) {
                if (send(query)) {
                    unanswered.remove(query);
                }
            }
        }
        world.check(unanswered.isEmpty(), "a healthy cluster responds to every request", unanswered::toString);
    }
}
