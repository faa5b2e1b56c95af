package io.braid.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AclHandlersTest {
    private final Fixture cluster = new Fixture();

    @BeforeEach
    void withAccessControl() {
        cluster.config = Map.of("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    }

    @Test
    void aclsAreCreatedDescribedAndDeleted() {
        AclCreation orders = acl("orders", PatternType.PREFIXED, "User:a");
        AclCreation group = acl("readers", PatternType.LITERAL, "User:a").setResourceType(ResourceType.GROUP.code());
        assertThat(create(orders, group, acl("*", PatternType.LITERAL, "User:b")))
                .containsOnly("");
        assertThat(create(orders)).as("duplicate creation").containsOnly("");

        assertThat(describe(filter(null, PatternType.ANY, null))).hasSize(3);
        assertThat(describe(filter(null, PatternType.ANY, "User:a")))
                .containsExactlyInAnyOrder("TOPIC PREFIXED orders User:a", "GROUP LITERAL readers User:a");
        assertThat(describe(filter("orders", PatternType.LITERAL, null))).isEmpty();
        assertThat(describe(filter("orders.eu", PatternType.MATCH, null)))
                .containsExactlyInAnyOrder("TOPIC PREFIXED orders User:a", "TOPIC LITERAL * User:b");

        DeleteAclsResponseData deleted = cluster.send(
                ApiKeys.DELETE_ACLS,
                3,
                new DeleteAclsRequestData()
                        .setFilters(List.of(
                                deletion("orders", PatternType.PREFIXED, "User:a"),
                                deletion(null, PatternType.ANY, "User:a"),
                                deletion("no", PatternType.ANY, null))));
        assertThat(deleted.filterResults())
                .extracting(result -> result.matchingAcls().size())
                .containsExactly(1, 2, 0);
        assertThat(describe(filter(null, PatternType.ANY, null))).containsExactly("TOPIC LITERAL * User:b");
    }

    @Test
    void invalidAclsAreRejectedAndValidOnesCreated() {
        assertThat(create(
                        acl("", PatternType.LITERAL, "User:a"),
                        acl("t", PatternType.MATCH, "User:a"),
                        acl("t", PatternType.LITERAL, "alice"),
                        acl("t", PatternType.LITERAL, "User:a").setHost("10.0.0.0/40"),
                        acl("t", PatternType.LITERAL, "User:a").setResourceType(ResourceType.CLUSTER.code()),
                        acl("t", PatternType.LITERAL, "User:a").setOperation(AclOperation.ANY.code()),
                        acl("t", PatternType.LITERAL, "User:a").setPermissionType(AclPermissionType.ANY.code()),
                        acl("t", PatternType.LITERAL, "User:a").setHost("10.0.0.0/8")))
                .containsExactly(
                        "INVALID_REQUEST: Invalid empty resource name",
                        "INVALID_REQUEST: Invalid patternType MATCH",
                        "INVALID_REQUEST: expected a string in format principalType:principalName but got alice",
                        "INVALID_REQUEST: 10.0.0.0/40 is not a valid network in CIDR notation, such as 10.0.0.0/8",
                        "INVALID_REQUEST: The only valid name for the CLUSTER resource is kafka-cluster",
                        "INVALID_REQUEST: Invalid operation ANY",
                        "INVALID_REQUEST: Invalid permissionType ANY",
                        "");
        assertThat(cluster.image().acls().size()).isOne();
    }

    private static AclCreation acl(String name, PatternType patternType, String principal) {
        return new AclCreation()
                .setResourceType(ResourceType.TOPIC.code())
                .setResourceName(name)
                .setResourcePatternType(patternType.code())
                .setPrincipal(principal)
                .setHost("*")
                .setOperation(AclOperation.READ.code())
                .setPermissionType(AclPermissionType.ALLOW.code());
    }

    private List<String> create(AclCreation... acls) {
        CreateAclsResponseData created =
                cluster.send(ApiKeys.CREATE_ACLS, 3, new CreateAclsRequestData().setCreations(List.of(acls)));
        return created.results().stream()
                .map(result -> result.errorCode() == 0
                        ? ""
                        : Errors.forCode(result.errorCode()) + ": " + result.errorMessage())
                .toList();
    }

    private static DescribeAclsRequestData filter(String name, PatternType patternType, String principal) {
        return new DescribeAclsRequestData()
                .setResourceTypeFilter(ResourceType.ANY.code())
                .setResourceNameFilter(name)
                .setPatternTypeFilter(patternType.code())
                .setPrincipalFilter(principal)
                .setHostFilter(null)
                .setOperation(AclOperation.ANY.code())
                .setPermissionType(AclPermissionType.ANY.code());
    }

    private static DeleteAclsFilter deletion(String name, PatternType patternType, String principal) {
        return new DeleteAclsFilter()
                .setResourceTypeFilter(name == null ? ResourceType.ANY.code() : ResourceType.TOPIC.code())
                .setResourceNameFilter(name)
                .setPatternTypeFilter(patternType.code())
                .setPrincipalFilter(principal)
                .setHostFilter(null)
                .setOperation(AclOperation.ANY.code())
                .setPermissionType(AclPermissionType.ANY.code());
    }

    private List<String> describe(DescribeAclsRequestData filter) {
        DescribeAclsResponseData described = cluster.send(ApiKeys.DESCRIBE_ACLS, 3, filter);
        assertThat(described.errorCode()).isZero();
        return described.resources().stream()
                .flatMap(resource -> resource.acls().stream()
                        .map(acl -> ResourceType.fromCode(resource.resourceType()) + " "
                                + PatternType.fromCode(resource.patternType()) + " " + resource.resourceName() + " "
                                + acl.principal()))
                .toList();
    }
}
