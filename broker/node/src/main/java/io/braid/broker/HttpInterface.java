package io.braid.broker;

import io.braid.broker.acl.AccessConfig;
import io.braid.broker.authentication.Passwords;
import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.ApplicationListenerKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.SchemaRegistryKeys;
import io.braid.broker.config.key.SslKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.Listener;
import io.braid.broker.data.DataService;
import io.braid.broker.gateway.Gateway;
import io.braid.broker.http.access.AclRoutes;
import io.braid.broker.http.access.QuotaRoutes;
import io.braid.broker.http.access.UserRoutes;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.Dispatcher;
import io.braid.broker.http.api.HttpApi;
import io.braid.broker.http.api.HttpAuthenticator;
import io.braid.broker.http.api.OpenApiFile;
import io.braid.broker.http.api.Route;
import io.braid.broker.http.api.Router;
import io.braid.broker.http.api.TimeRoute;
import io.braid.broker.http.cluster.BalancerRoutes;
import io.braid.broker.http.cluster.ClusterRoutes;
import io.braid.broker.http.cluster.ErasureRoutes;
import io.braid.broker.http.cluster.MqttRoutes;
import io.braid.broker.http.cluster.StorageRoutes;
import io.braid.broker.http.durable.StreamRoutes;
import io.braid.broker.http.group.GroupRoutes;
import io.braid.broker.http.group.GroupWait;
import io.braid.broker.http.mirror.MirrorRoutes;
import io.braid.broker.http.queue.QueueRoutes;
import io.braid.broker.http.queue.WorkerRoutes;
import io.braid.broker.http.record.RecordRoutes;
import io.braid.broker.http.record.format.RecordSchemas;
import io.braid.broker.http.registry.RegistryRoutes;
import io.braid.broker.http.registry.SubjectList;
import io.braid.broker.http.topic.RuleRoutes;
import io.braid.broker.http.topic.TopicRoutes;
import io.braid.broker.http.transaction.TransactionRoutes;
import io.braid.broker.metrics.Metric;
import io.braid.broker.metrics.TrafficHistory;
import io.braid.broker.mqtt.MqttServer;
import io.braid.broker.reader.SharedReader;
import io.braid.broker.schema.remote.HttpTransport;
import io.braid.broker.schema.remote.RegistryConfig;
import io.braid.broker.schema.remote.SchemaRegistry;
import io.braid.protocol.memory.MemoryShare;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Wires the REST API together.
 *
 * @param data the routes of {@code stream.listener}
 */
record HttpInterface(HttpApi admin, List<Route> data, Dispatcher dispatcher, HttpAuthenticator login) {
    private static final int THREADS = 2;

    static HttpInterface open(
            BrokerContext node,
            Supplier<Map<String, Long>> storedBytes,
            Passwords passwords,
            Gateway gateway,
            DataService service,
            SharedReader reader,
            StreamWriting writing,
            Optional<MqttServer> mqtt) {
        NodeConfig config = node.config();
        Cluster cluster = new Cluster(node.id(), node.metadata(), node.authorizer());
        RecordSchemas schemas = new RecordSchemas(cluster, node.schemas(), registry(node));
        RecordRoutes records = new RecordRoutes(cluster, schemas, reader, writing.writer(), node.topicSettings());
        List<Route> data = dataRoutes(cluster, schemas, records);
        List<Route> routes = routes(
                cluster,
                node.metrics().history(),
                AccessConfig.of(config.values()).enabled(),
                storedBytes,
                mqtt,
                data);
        routes.add(schemas.requiredIdsRoute());
        routes.addAll(new RegistryRoutes(cluster, node.schemas()).routes());
        Dispatcher dispatcher = new Dispatcher(
                gateway, service, node.runtime().pool("braid-http-%d", THREADS, 30, new LinkedBlockingQueue<>()));
        node.metrics().bind(Metric.EVENT_STREAMS, dispatcher::streamCount);
        HttpAuthenticator login = login(config, passwords);
        HttpApi admin = new HttpApi(
                new Router(routes),
                dispatcher,
                names(config),
                login,
                node.authorizer(),
                memoryBytes(config),
                node.clients().messages());
        data.replaceAll(records::forApplications);
        // Streams hold any content type, so they must not share an origin with the console.
        int longPollMs = config.get(ApplicationListenerKeys.LONG_POLL_TIMEOUT_MS);
        data.addAll(new StreamRoutes(cluster, writing.store(), reader, longPollMs).routes());
        return new HttpInterface(admin, data, dispatcher, login);
    }

    /** Returns the routes that both listeners serve. */
    static List<Route> dataRoutes(Cluster cluster, RecordSchemas schemas, RecordRoutes records) {
        List<Route> data = new ArrayList<>(new WorkerRoutes(cluster, schemas).routes());
        data.addAll(records.routes());
        data.add(GroupWait.route(cluster));
        return data;
    }

    private static Optional<SchemaRegistry> registry(BrokerContext node) {
        ConfigValues values = node.values();
        return Optional.of(values.get(SchemaRegistryKeys.URL))
                .filter(urls -> !urls.isEmpty())
                .map(urls -> new HttpTransport(
                        node.runtime(),
                        new RegistryConfig(
                                urls,
                                values.get(SchemaRegistryKeys.USER_INFO),
                                Duration.ofMillis(values.get(SchemaRegistryKeys.TIMEOUT_MS)))))
                .map(transport -> new SchemaRegistry(node.runtime(), transport));
    }

    private static long memoryBytes(NodeConfig config) {
        return MemoryPlan.of(config.values()).bytes(MemoryShare.HTTP_BODIES);
    }

    static List<Route> routes(
            Cluster cluster,
            TrafficHistory history,
            boolean aclsEnabled,
            Supplier<Map<String, Long>> storedBytes,
            Optional<MqttServer> mqtt,
            List<Route> data) {
        List<Route> routes = new ArrayList<>();
        routes.add(OpenApiFile.route());
        routes.add(TimeRoute.route());
        routes.add(new SubjectList(cluster).route());
        routes.addAll(new ClusterRoutes(cluster, history, version()).routes());
        routes.addAll(new GroupRoutes(cluster).routes());
        routes.addAll(new QueueRoutes(cluster).routes());
        routes.addAll(new TopicRoutes(cluster).routes());
        routes.addAll(data);
        routes.addAll(new RuleRoutes(cluster).routes());
        routes.addAll(new TransactionRoutes(cluster).routes());
        routes.addAll(new MirrorRoutes(cluster).routes());
        routes.addAll(new MqttRoutes(cluster, mqtt).routes());
        routes.addAll(new BalancerRoutes(cluster).routes());
        routes.addAll(new StorageRoutes(cluster).routes());
        routes.addAll(new ErasureRoutes(cluster).routes());
        routes.addAll(new AclRoutes(cluster, aclsEnabled).routes());
        routes.addAll(new UserRoutes(cluster).routes());
        routes.addAll(new QuotaRoutes(cluster, storedBytes).routes());
        return routes;
    }

    /**
     * Returns the version from the command line's build properties, which every release includes, or an empty string.
     */
    private static String version() {
        Properties build = new Properties();
        try (InputStream file = HttpInterface.class.getResourceAsStream("/io/braid/cli/build.properties")) {
            if (file != null) {
                build.load(file);
            }
        } catch (IOException e) {
            return "";
        }
        String version = build.getProperty("version", "");
        return version.startsWith("$") ? "" : version;
    }

    /** Requires authentication for HTTP if the Kafka protocol requires it. */
    static HttpAuthenticator login(NodeConfig config, Passwords passwords) {
        boolean secured = AccessConfig.of(config.values()).enabled();
        boolean openToOthers = false;
        for (Listener listener : config.listeners().clients()) {
            ListenerConfig settings = ListenerConfig.of(config.values(), listener);
            secured |= settings.hasSasl()
                    || (settings.hasTls() && settings.get(SslKeys.CLIENT_AUTH).equals("required"));
            openToOthers |= !isLoopback(listener.address().host());
        }
        return new HttpAuthenticator(secured, openToOthers, passwords::check);
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost") || host.startsWith("127.") || host.equals("::1");
    }

    /** Returns the host names that the configuration gives this node. */
    static List<String> names(NodeConfig config) {
        NodeConfig.Listeners listeners = config.listeners();
        Stream<HostPort> addresses = Stream.concat(listeners.clients().stream(), listeners.advertised().stream())
                .map(Listener::address);
        return Stream.concat(
                        Stream.concat(
                                        Stream.concat(
                                                Stream.of(listeners.admin()),
                                                config.get(ApplicationListenerKeys.LISTENER).stream()),
                                        addresses)
                                .map(HostPort::host),
                        config.get(NodeKeys.HTTP_HOST_NAMES).stream())
                .filter(host -> !host.isEmpty())
                .distinct()
                .toList();
    }
}
