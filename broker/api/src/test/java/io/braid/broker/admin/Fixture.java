package io.braid.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.descriptor.ApiDescriptors;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ProducerIds;
import io.braid.broker.metadata.ShardReadiness;
import io.braid.broker.topic.LogDirs;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.state.LocalController;
import io.braid.image.ClusterImage;
import io.braid.image.CopyKey;
import io.braid.image.TopicImage;
import io.braid.image.acl.ResourceName;
import io.braid.protocol.Api;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.ReplySink;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.message.QuorumInfo;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.resource.ResourceType;

/**
 * An in-memory cluster with its metadata state machine and the handlers of broker 1. Requests go through the handler
 * table, and responses are encoded and decoded as on a connection.
 */
public class Fixture implements MetadataSource {

    public static final int NODE = 1;
    public static final String LISTENER = "PLAINTEXT";

    public final LocalController controller = LocalController.withOneBroker(NODE, LISTENER, "broker-1", 9092);
    public final List<Command> submitted = new ArrayList<>();
    public ShardReadiness readiness = ShardReadiness.ALWAYS;
    public Authorizer authorizer = Authorizer.ALLOW_ALL;
    public LogDirs logDirs = new EmptyLogDirs();
    public Map<String, String> config = Map.of();
    private HandlerTable table;

    @Override
    public ClusterImage image() {
        return controller.image();
    }

    @Override
    public NodeRuntime runtime() {
        return NodeRuntime.SYSTEM;
    }

    @Override
    public CompletableFuture<CommandResult> submit(Command command) {
        submitted.add(command);
        return controller.submit(command);
    }

    /** The producer id that every transactional id receives. */
    public static final long TRANSACTIONAL_PRODUCER = 777;

    public HandlerTable table() {
        if (table == null) {
            HandlerTable.Builder builder = HandlerTable.builder();
            new AdminHandlers(
                            node(),
                            this,
                            (shard, epoch) -> readiness.acceptsWrites(shard, epoch),
                            new CurrentAuthorizer(),
                            logDirs,
                            (topicId, endOffset) -> CompletableFuture.failedFuture(new AssertionError(topicId)),
                            () -> CompletableFuture.completedFuture(new QuorumInfo(
                                    1,
                                    3,
                                    42,
                                    List.of(new QuorumInfo.VoterInfo(1, 0, "127.0.0.1", 9094, 43, 0)),
                                    List.of(new QuorumInfo.ObserverInfo(7, 40, 12)))),
                            new InitProducerIdHandler(
                                    (caller, operation, type, name) -> authorizer.allows(caller, operation, type, name),
                                    new ProducerIds(1, this),
                                    (caller, request) -> CompletableFuture.completedFuture(
                                            new InitProducerIdResponseData().setProducerId(TRANSACTIONAL_PRODUCER))),
                            Runnable::run)
                    .addTo(builder);
            table = builder.build(ApiDescriptors.guard(new CurrentAuthorizer()));
        }
        return table;
    }

    private NodeConfig node() {
        try {
            return NodeConfig.parse(config);
        } catch (io.braid.broker.config.value.ConfigException e) {
            throw new AssertionError(e);
        }
    }

    public static Caller caller() {
        return Caller.of(context(ApiKeys.METADATA, (short) 0, null, new Replies()));
    }

    /** Sends a request and returns the response as a client of {@code version} would decode it. */
    @SuppressWarnings("TypeParameterUnusedInFormals") // the test chooses the expected class
    public <R extends ApiMessage> R send(ApiKeys api, int version, ApiMessage request) {
        return send(api, version, request, LISTENER);
    }

    /** Sends a request through a listener and returns the response. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <R extends ApiMessage> R send(ApiKeys api, int version, ApiMessage request, String listener) {
        Replies replies = new Replies();
        table().handle(context(api.id, (short) version, request, replies, listener));
        assertThat(replies.responses).as("%s responds immediately", api).hasSize(1);
        return (R) overTheWire(api, (short) version, replies.responses.get(0));
    }

    /** Sends a request of a Kafka or Braid API and returns the response. */
    public ApiMessage send(Api api, short version, ApiMessage request) {
        Replies replies = new Replies();
        table().handle(context(api.key(), version, request, replies, LISTENER));
        assertThat(replies.responses).as("%s responds immediately", api).hasSize(1);
        return overTheWire(api.newResponse(), api, version, replies.responses.get(0));
    }

    /** Encodes and decodes a response. Fails if the version does not support one of its fields. */
    public static ApiMessage overTheWire(ApiKeys api, short version, ApiMessage response) {
        return overTheWire(api.messageType.newResponse(), api, version, response);
    }

    private static ApiMessage overTheWire(ApiMessage read, Object api, short version, ApiMessage response) {
        ByteBuffer bytes = MessageUtil.toByteBufferAccessor(response, version).buffer();
        read.read(new ByteBufferAccessor(bytes.duplicate()), version);
        ByteBuffer retry = MessageUtil.toByteBufferAccessor(read, version).buffer();
        assertThat(retry).as("%s version %s", api, version).isEqualTo(bytes);
        return read;
    }

    public static RequestContext context(ApiKeys api, short version, ApiMessage request, ReplySink sink) {
        return context(api.id, version, request, sink, LISTENER);
    }

    private static RequestContext context(
            short api, short version, ApiMessage request, ReplySink sink, String listener) {
        ConnectionState connection = new ConnectionState(
                NodeRuntime.SYSTEM,
                7,
                listener,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 40_000),
                Principal.ANONYMOUS);
        return new RequestContext(connection, api, version, "test", request, sink);
    }

    // ---- setup

    public TopicImage create(String name, int partitions) {
        return create(name, partitions, Map.of());
    }

    public TopicImage create(String name, int partitions, Map<String, String> configs) {
        CommandResult result = controller.apply(new Command.CreateTopics(
                List.of(io.braid.controller.NewTopic.of(Uuid.randomUuid(), name, partitions, -1, configs)),
                io.braid.controller.PoolPolicy.DEFAULT,
                false));
        assertThat(result.items().get(0).error()).isEqualTo(Errors.NONE);
        return topic(name);
    }

    public TopicImage topic(String name) {
        return image().topic(name).orElseThrow();
    }

    /** Records how a handler completes its request. */
    public static final class Replies implements ReplySink {
        public final List<ApiMessage> responses = new ArrayList<>();
        final List<String> closed = new ArrayList<>();

        @Override
        public void reply(RequestContext request, ApiMessage response) {
            responses.add(response);
        }

        @Override
        public void replyNothing(RequestContext request) {
            throw new AssertionError("every handler in this fixture must send a response");
        }

        @Override
        public void close(RequestContext request, String reason) {
            closed.add(reason);
        }
    }

    /** One empty log directory. */
    public static final class EmptyLogDirs implements LogDirs {
        @Override
        public List<Directory> directories() {
            return List.of(new Directory("/data/a", Errors.NONE, 1000, 400));
        }

        @Override
        public int directoryOf(int shardId) {
            return 0;
        }

        @Override
        public CompletableFuture<Void> forEachStored(int shardId, Consumer<Stored> visitor) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<List<Stored>> stored(int shardId, List<CopyKey> wanted) {
            return CompletableFuture.completedFuture(List.of());
        }
    }

    /** Lets a test replace the authorizer after the handlers exist. */
    private final class CurrentAuthorizer implements Authorizer {
        @Override
        public boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
            return authorizer.allows(caller, operation, type, name);
        }

        @Override
        public Optional<List<ResourceName>> allowedPatterns(Caller caller, AclOperation operation, ResourceType type) {
            return authorizer.allowedPatterns(caller, operation, type);
        }
    }
}
