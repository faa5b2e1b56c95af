package io.braid.broker.admin;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.CommandBatch;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.controller.Command;
import io.braid.image.acl.HostPattern;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles CreateAcls. Creates the valid ACLs; as in Kafka, an ACL that already exists counts as a success. Returns
 * {@link Errors#SECURITY_DISABLED} if the node has no authorizer.
 */
public record CreateAclsHandler(MetadataSource metadata, boolean enabled)
        implements RespondingHandler<CreateAclsRequestData, CreateAclsResponseData> {
    @Override
    public CompletableFuture<CreateAclsResponseData> respond(
            Caller caller, short version, CreateAclsRequestData request) {
        if (!enabled) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.SECURITY_DISABLED));
        }
        CommandBatch<AclBinding> batch = new CommandBatch<>();
        for (AclCreation creation : request.creations()) {
            String problem = validate(creation);
            if (problem.isEmpty()) {
                batch.add(CreateAclsRequest.aclBinding(creation));
            } else {
                batch.addResult(new ApiError(Errors.INVALID_REQUEST, problem));
            }
        }
        return batch.submit(acls -> metadata.submit(new Command.AlterAcls(true, acls)))
                .thenApply(CreateAclsHandler::response);
    }

    private static CreateAclsResponseData response(List<ApiError> results) {
        CreateAclsResponseData response = new CreateAclsResponseData();
        for (ApiError error : results) {
            AclCreationResult result = new AclCreationResult();
            if (!error.is(Errors.DUPLICATE_RESOURCE)) {
                result.setErrorCode(error.error().code()).setErrorMessage(error.message());
            }
            response.results().add(result);
        }
        return response;
    }

    /** Returns why an ACL is invalid, using Kafka's message where there is one, or "" if it is valid. */
    public static String validate(AclCreation acl) {
        ResourceType type = ResourceType.fromCode(acl.resourceType());
        PatternType patternType = PatternType.fromCode(acl.resourcePatternType());
        AclOperation operation = AclOperation.fromCode(acl.operation());
        AclPermissionType permission = AclPermissionType.fromCode(acl.permissionType());
        if (type == ResourceType.CLUSTER && !acl.resourceName().equals(Authorizer.CLUSTER)) {
            return "The only valid name for the CLUSTER resource is " + Authorizer.CLUSTER;
        }
        if (acl.resourceName().isEmpty()) {
            return "Invalid empty resource name";
        }
        if (type == ResourceType.UNKNOWN || type == ResourceType.ANY) {
            return "Invalid resourceType " + type;
        }
        if (patternType != PatternType.LITERAL && patternType != PatternType.PREFIXED) {
            return "Invalid patternType " + patternType;
        }
        if (operation == AclOperation.UNKNOWN || operation == AclOperation.ANY) {
            return "Invalid operation " + operation;
        }
        return switch (permission) {
            case ALLOW, DENY -> validatePrincipalAndHost(acl.principal(), acl.host());
            case UNKNOWN, ANY -> "Invalid permissionType " + permission;
        };
    }

    private static String validatePrincipalAndHost(String principal, String host) {
        if (principal.indexOf(':') <= 0) {
            return "expected a string in format principalType:principalName but got " + principal;
        }
        return HostPattern.of(host).isMalformedNetwork()
                ? host + " is not a valid network in CIDR notation, such as 10.0.0.0/8"
                : "";
    }

    @Override
    public CreateAclsResponseData failure(short version, CreateAclsRequestData request, Errors error) {
        ApiError result = new ApiError(error, DescribeAclsHandler.messageOf(error));
        return response(Collections.nCopies(request.creations().size(), result));
    }
}
