package io.braid.broker.http.access;

import io.braid.broker.access.Authorizer;
import io.braid.broker.config.key.AccessKeys;
import io.braid.broker.handler.PageCollector;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.broker.http.api.Route;
import io.braid.image.acl.ResourceName;
import io.braid.protocol.json.Fields;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The routes that list, create and delete ACLs. Thread-safe.
 *
 * @param enabled whether this node enforces ACLs
 */
public record AclRoutes(Cluster cluster, boolean enabled) {
    private static final int VERSION = 3;
    private static final String PATH = "/v1/acls";
    private static final String[] FIELDS = {
        "principal", "host", "resourceType", "name", "patternType", "operation", "permission"
    };

    /** The constants of Kafka's enums that only filters use. */
    private static final Set<String> NOT_IN_ACLS = Set.of("UNKNOWN", "ANY", "MATCH");

    public List<Route> routes() {
        return List.of(
                Route.get(PATH, this::list, "topic", "contains", "after", "limit"),
                Route.post(PATH, this::create),
                Route.delete(PATH, this::delete, FIELDS));
    }

    private CompletableFuture<Response> list(Call call) {
        cluster.authorizeDescribe(call);
        Paging paging = Paging.of(call.query());
        Optional<ResourceName> topic =
                call.query().text("topic").map(name -> new ResourceName(ResourceType.TOPIC.code(), false, name));
        PageCollector<AclBinding> acls = paging.collector();
        cluster.image().acls().forEachGrant(grant -> {
            ResourceName resource = grant.pattern();
            if (topic.map(resource::includes).orElse(true)
                    && (paging.matches(grant.principal()) || paging.matches(resource.name()))) {
                // A NUL ends each string, so that strings compare before the fields that follow them.
                String key = grant.principal() + '\0' + resource.type() + resource.name() + '\0' + resource.prefixed();
                if (acls.mayInclude(key)) {
                    grant.forEach(acl -> acls.offer(
                            key
                                    + acl.entry().permissionType()
                                    + acl.entry().operation()
                                    + '\0'
                                    + acl.entry().host(),
                            acl));
                }
            }
        });
        return CompletableFuture.completedFuture(
                ListPage.of(acls.page()).toResponse("acls", AclRoutes::fields, Fields.of("enabled", enabled)));
    }

    private static Fields fields(AclBinding acl) {
        return Fields.of("principal", acl.entry().principal())
                .with("host", acl.entry().host())
                .with("resourceType", word(acl.pattern().resourceType()))
                .with("name", acl.pattern().name())
                .with("patternType", word(acl.pattern().patternType()))
                .with("operation", word(acl.entry().operation()))
                .with("permission", word(acl.entry().permissionType()));
    }

    private CompletableFuture<Response> create(Call call) {
        authorizeChange(call);
        return call.bodyWith(FIELDS)
                .thenApply(body -> CreateAclsRequest.aclCreation(parse(field -> Call.string(body, field))))
                .thenApply(acl -> new CreateAclsRequestData().setCreations(List.of(acl)))
                .thenCompose(request -> call.client().request(request, VERSION, CreateAclsResponseData.class))
                .thenApply(response -> {
                    response.results().forEach(result -> HttpError.check(result.errorCode(), result.errorMessage()));
                    return Response.empty(HttpResponseStatus.NO_CONTENT);
                });
    }

    /** Deletes exactly one ACL. Unlike in Kafka's filters, an omitted parameter is never a wildcard. */
    private CompletableFuture<Response> delete(Call call) {
        authorizeChange(call);
        AclBinding acl = parse(call.query()::text);
        DeleteAclsRequestData request =
                new DeleteAclsRequestData().setFilters(List.of(DeleteAclsRequest.deleteAclsFilter(acl.toFilter())));
        return call.client()
                .request(request, VERSION, DeleteAclsResponseData.class)
                .thenApply(response -> {
                    DeleteAclsResponseData.DeleteAclsFilterResult result =
                            response.filterResults().get(0);
                    HttpError.check(result.errorCode(), result.errorMessage());
                    result.matchingAcls().forEach(one -> HttpError.check(one.errorCode(), one.errorMessage()));
                    if (result.matchingAcls().isEmpty()) {
                        throw HttpError.of(
                                Errors.RESOURCE_NOT_FOUND,
                                "no ACL has exactly these fields; see GET " + PATH + " for all ACLs");
                    }
                    return Response.empty(HttpResponseStatus.NO_CONTENT);
                });
    }

    private void authorizeChange(Call call) {
        cluster.authorizeOnCluster(call, AclOperation.ALTER);
        if (!enabled) {
            throw HttpError.of(
                    Errors.SECURITY_DISABLED,
                    "ACLs are disabled; set " + AccessKeys.AUTHORIZER.name() + " and " + AccessKeys.SUPER_USERS.name()
                            + " on every node");
        }
        call.checkPreconditions("the list of ACLs", true);
    }

    private static AclBinding parse(Function<String, Optional<String>> fields) {
        ResourceType type = constant(fields, "resourceType", ResourceType.values(), Optional.empty());
        String name = fields.apply("name")
                .or(() -> type == ResourceType.CLUSTER ? Optional.of(Authorizer.CLUSTER) : Optional.empty())
                .orElseThrow(() -> HttpError.invalid("name is required; use * for all resources of the type"));
        String principal = fields.apply("principal")
                .filter(given -> given.indexOf(':') > 0)
                .orElseThrow(() -> HttpError.invalid("principal must have a type and a name, such as User:alice"));
        return new AclBinding(
                new ResourcePattern(
                        type,
                        name,
                        constant(fields, "patternType", PatternType.values(), Optional.of(PatternType.LITERAL))),
                new AccessControlEntry(
                        principal,
                        fields.apply("host").orElse("*"),
                        constant(fields, "operation", AclOperation.values(), Optional.empty()),
                        constant(
                                fields,
                                "permission",
                                AclPermissionType.values(),
                                Optional.of(AclPermissionType.ALLOW))));
    }

    private static <E extends Enum<E>> E constant(
            Function<String, Optional<String>> fields, String field, E[] constants, Optional<E> defaultValue) {
        List<E> valid = Arrays.stream(constants)
                .filter(constant -> !NOT_IN_ACLS.contains(constant.name()))
                .toList();
        Optional<String> given = fields.apply(field);
        Optional<E> found = given.isEmpty()
                ? defaultValue
                : valid.stream()
                        .filter(constant -> constant.name().equalsIgnoreCase(given.get()))
                        .findFirst();
        return found.orElseThrow(() -> HttpError.invalid(field + " must be one of "
                + String.join(", ", valid.stream().map(AclRoutes::word).toList())
                + given.map(text -> ", not " + text).orElse("")));
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
