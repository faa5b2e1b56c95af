package io.braid.broker.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.feed.FeedApis;
import io.braid.broker.feed.FeedResponse;
import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.security.AccessRow.Names;
import io.braid.broker.node.security.AccessRow.Permission;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.operator.OperatorResponse;
import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.keys.AppendKeysResponse;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.ReadKeysResponse;
import io.braid.protocol.network.ProtocolClient;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PageResponse;
import io.braid.protocol.page.SchemaRegistryResponse;
import io.braid.protocol.scan.ListMatchesResponse;
import io.braid.protocol.scan.LocateOffsetsResponse;
import io.braid.protocol.scan.ResumePointsResponse;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.watch.MetadataWatchRequest;
import io.braid.protocol.watch.MetadataWatchResponse;
import io.braid.protocol.watch.WatchApi;
import io.braid.quorum.message.DescribeBalancerResponse;
import io.braid.quorum.message.SubmitCommandResponse;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every supported request as a user without permissions, and as a user with exactly the permissions that
 * {@link AccessRows} lists.
 */
@Timeout(300)
class AccessTest {
    private static final String ADMINISTRATOR = "127.0.0.2";
    private static final String CALLER = "127.0.0.1";
    private static final Pattern ERROR = Pattern.compile("[eE]rrorCode=(-?\\d+)");
    private static final Set<Errors> DENIALS = Set.of(
            Errors.TOPIC_AUTHORIZATION_FAILED,
            Errors.GROUP_AUTHORIZATION_FAILED,
            Errors.CLUSTER_AUTHORIZATION_FAILED,
            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    /** Requests that precede authentication or reveal nothing that needs a permission. */
    private static final Set<Short> UNRESTRICTED =
            Set.of(ApiKeys.API_VERSIONS.id, ApiKeys.SASL_HANDSHAKE.id, ApiKeys.SASL_AUTHENTICATE.id);

    @TempDir
    Path data;

    @Test
    void everyRequestRequiresItsPermissionsAndRevealsAndChangesNothingWithoutThem() throws Exception {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (TestNode node = TestNode.start(
                        data,
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "allow.everyone.if.no.acl.found",
                        "true");
                RawConnection administrator = new RawConnection(node, ADMINISTRATOR);
                ProtocolClient caller = ProtocolClient.connect(CALLER, node.port(), catalog(), group)
                        .get()) {
            Names hidden = createResources(node);
            Names absent = new Names("absent", new Uuid(7, 7), "absent-group", "absent-transaction");
            List<AccessRow> rows = advertisedRows(administrator);
            grant(
                    administrator,
                    ADMINISTRATOR,
                    "*",
                    Stream.of(
                                    ResourceType.TOPIC,
                                    ResourceType.GROUP,
                                    ResourceType.TRANSACTIONAL_ID,
                                    ResourceType.CLUSTER)
                            .map(type -> new Permission(type, AclOperation.ALL))
                            .toList());

            SoftAssertions softly = new SoftAssertions(); // one run reports all failing rows
            long before = metadataVersion(caller);
            for (AccessRow row : rows) {
                ApiMessage response = send(caller, row, hidden);
                softly.assertThat(text(response, hidden))
                        .as("the response to %s for a user without permissions", name(row))
                        .isEqualTo(text(send(caller, row, absent), absent));
                if (!row.request().apply(hidden).toString().contains("hidden")) {
                    softly.assertThat(response.toString()).doesNotContain("hidden");
                }
                softly.assertThat(isDenied(response))
                        .as("%s without permissions: %s", name(row), response)
                        .isEqualTo(!row.permissions().isEmpty());
            }
            softly.assertThat(metadataVersion(caller))
                    .as("the metadata version after denied requests")
                    .isEqualTo(before);

            for (AccessRow row : rows) {
                for (Permission missing : row.permissions()) {
                    List<Permission> others = new ArrayList<>(row.permissions());
                    others.remove(missing);
                    if (!others.isEmpty()) {
                        grant(administrator, others, hidden);
                        softly.assertThat(isDenied(send(caller, row, hidden)))
                                .as("%s without %s", name(row), missing)
                                .isTrue();
                        revoke(administrator);
                    }
                }
                grant(administrator, row.permissions(), hidden);
                ApiMessage response = send(caller, row, hidden);
                softly.assertThat(isDenied(response))
                        .as("%s with %s: %s", name(row), row.permissions(), response)
                        .isFalse();
                revoke(administrator);
            }
            softly.assertAll();
        } finally {
            var unused = group.shutdownGracefully();
        }
    }

    /** Creates one resource of each type, which an unauthorized user must not see. */
    private static Names createResources(TestNode node) throws Exception {
        Names names = new Names("hidden", Uuid.ZERO_UUID, "hidden-group", "hidden-transaction");
        try (Admin admin = node.admin();
                KafkaProducer<byte[], byte[]> producer = node.producer("transactional.id", names.transactionalId())) {
            Uuid id = admin.createTopics(List.of(new NewTopic(names.topic(), 2, (short) 1)))
                    .topicId(names.topic())
                    .get();
            admin.alterConsumerGroupOffsets(
                            names.group(), Map.of(new TopicPartition(names.topic(), 0), new OffsetAndMetadata(1)))
                    .all()
                    .get();
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(names.topic(), new byte[1])).get();
            producer.commitTransaction();
            return new Names(names.topic(), id, names.group(), names.transactionalId());
        }
    }

    /** Returns the rows of the APIs that the node advertises. Fails if an API has no row. */
    private static List<AccessRow> advertisedRows(RawConnection connection) throws Exception {
        ApiVersionsResponseData versions = connection.call(
                ApiKeys.API_VERSIONS,
                4,
                new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1"));
        Set<Short> offered = new HashSet<>();
        versions.apiKeys().forEach(api -> offered.add(api.apiKey()));
        List<AccessRow> rows = AccessRows.all().stream()
                .filter(row -> offered.contains(row.api()))
                .toList();
        rows.forEach(row -> offered.remove(row.api()));
        offered.removeAll(UNRESTRICTED);
        assertThat(offered).as("requests without a row in the table").isEmpty();
        return rows;
    }

    private static ApiCatalog catalog() {
        ApiCatalog.Builder catalog = ApiCatalog.builder();
        AccessRows.all().stream()
                .map(AccessRow::api)
                .distinct()
                .filter(key -> key < ApiCatalog.FIRST_VENDOR_KEY)
                .forEach(key -> catalog.kafka(ApiKeys.forId(key)));
        for (Api api : OperatorApis.CATALOG.apis()) {
            catalog.add(api);
        }
        return FeedApis.addTo(WatchApi.addTo(PageApis.addTo(ScanApis.addTo(KeyApis.addTo(catalog)))))
                .build();
    }

    // ---- requests

    private static ApiMessage send(ProtocolClient caller, AccessRow row, Names names) throws Exception {
        return caller.send(row.api(), (short) row.version(), row.request().apply(names), Duration.ofMinutes(1))
                .get();
    }

    private static long metadataVersion(ProtocolClient caller) throws Exception {
        ApiMessage request = new MetadataWatchRequest(MetadataWatchRequest.FROM_NOTHING, 0, List.of(), List.of());
        return ((MetadataWatchResponse) caller.send(WatchApi.KEY, WatchApi.VERSION, request, Duration.ofMinutes(1))
                        .get())
                .version();
    }

    private static String name(AccessRow row) {
        return row.api() < ApiCatalog.FIRST_VENDOR_KEY ? ApiKeys.forId(row.api()).name : "request " + row.api();
    }

    /** Formats a response without the names that it echoes from the request. */
    private static String text(ApiMessage response, Names names) {
        String text = response.toString();
        if (response instanceof MetadataWatchResponse watch) {
            text = watch.topics() + " " + watch.shards();
        } else if (response instanceof SchemaRegistryResponse registry) {
            text = registry.error() + " " + registry.status() + " " + Arrays.toString(registry.body());
        } else if (response instanceof FeedResponse feed) {
            text = feed.error().toString();
        } else if (scanError(response).isPresent()) {
            // As with Fetch, a client that has the id of a topic can learn whether it exists.
            Errors error = scanError(response).get();
            text = (error == Errors.UNKNOWN_TOPIC_ID ? Errors.TOPIC_AUTHORIZATION_FAILED : error).name();
        } else if (response instanceof OperatorResponse operator) {
            text = operator.error() + " " + operator.message();
        } else if (response instanceof ResumePointsResponse points) {
            text = points.error().toString();
        } else if (response instanceof SubmitCommandResponse submit) {
            text = submit.result().toString();
        } else if (response instanceof DescribeBalancerResponse balancer) {
            text = balancer.error() + " " + balancer.status();
        }
        return text.replace(names.transactionalId(), "ID")
                .replace(names.group(), "GROUP")
                .replace(names.topic(), "TOPIC");
    }

    private static Optional<Errors> scanError(ApiMessage response) {
        if (response instanceof ScanFetchResponse scan) {
            return Optional.of(scan.results().get(0).error());
        }
        if (response instanceof ReadKeysResponse found) {
            return Optional.of(found.error());
        }
        if (response instanceof AppendKeysResponse appended) {
            return Optional.of(appended.error());
        }
        if (response instanceof ListMatchesResponse listed) {
            return Optional.of(listed.error());
        }
        return response instanceof LocateOffsetsResponse located ? Optional.of(located.error()) : Optional.empty();
    }

    private static boolean isDenied(ApiMessage response) {
        if (scanError(response).isPresent()) {
            return DENIALS.contains(scanError(response).get());
        }
        if (response instanceof OperatorResponse operator) {
            return DENIALS.contains(operator.error());
        }
        if (response instanceof FeedResponse feed) {
            return DENIALS.contains(feed.error());
        }
        if (response instanceof ResumePointsResponse points) {
            return DENIALS.contains(points.error());
        }
        if (response instanceof PageResponse page) {
            return DENIALS.contains(page.error());
        }
        if (response instanceof DescribeBalancerResponse balancer) {
            return DENIALS.contains(balancer.error());
        }
        if (response instanceof SubmitCommandResponse submit) {
            return DENIALS.contains(submit.result().error());
        }
        if (response instanceof MetadataWatchResponse watch) {
            return watch.topics().stream().anyMatch(topic -> DENIALS.contains(topic.error()));
        }
        Matcher errors = ERROR.matcher(response.toString());
        while (errors.find()) {
            if (DENIALS.contains(Errors.forCode(Short.parseShort(errors.group(1))))) {
                return true;
            }
        }
        return false;
    }

    // ---- ACLs

    private static void grant(RawConnection administrator, List<Permission> permissions, Names names) throws Exception {
        for (Permission right : permissions) {
            grant(administrator, CALLER, right.name(names), List.of(right));
        }
    }

    private static void grant(RawConnection administrator, String host, String name, List<Permission> permissions)
            throws Exception {
        List<AclCreation> acls = new ArrayList<>();
        for (Permission right : permissions) {
            acls.add(new AclCreation()
                    .setResourceType(right.type().code())
                    .setResourceName(right.type() == ResourceType.CLUSTER ? "kafka-cluster" : name)
                    .setResourcePatternType(PatternType.LITERAL.code())
                    .setPrincipal("User:ANONYMOUS")
                    .setHost(host)
                    .setOperation(right.operation().code())
                    .setPermissionType((byte) 3));
        }
        CreateAclsResponseData created =
                administrator.call(ApiKeys.CREATE_ACLS, 3, new CreateAclsRequestData().setCreations(acls));
        assertThat(created.results()).allMatch(result -> result.errorCode() == 0);
    }

    private static void revoke(RawConnection administrator) throws Exception {
        DeleteAclsResponseData deleted = administrator.call(
                ApiKeys.DELETE_ACLS,
                3,
                new DeleteAclsRequestData()
                        .setFilters(List.of(new DeleteAclsFilter()
                                .setResourceTypeFilter(ResourceType.ANY.code())
                                .setPatternTypeFilter(PatternType.ANY.code())
                                .setResourceNameFilter(null)
                                .setPrincipalFilter(null)
                                .setHostFilter(CALLER)
                                .setOperation(AclOperation.ANY.code())
                                .setPermissionType((byte) 1))));
        assertThat(deleted.filterResults()).allMatch(result -> result.errorCode() == 0);
    }
}
