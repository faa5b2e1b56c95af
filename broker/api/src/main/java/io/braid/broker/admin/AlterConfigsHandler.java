package io.braid.broker.admin;

import io.braid.broker.access.Caller;
import io.braid.broker.admin.ConfigAlterer.Alteration;
import io.braid.broker.admin.ConfigAlterer.Edit;
import io.braid.broker.handler.RespondingHandler;
import io.braid.controller.ConfigChange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Handles the legacy AlterConfigs API, which replaces all configs of a resource with the given ones. */
public record AlterConfigsHandler(ConfigAlterer alterer)
        implements RespondingHandler<AlterConfigsRequestData, AlterConfigsResponseData> {
    @Override
    public CompletableFuture<AlterConfigsResponseData> respond(
            Caller caller, short version, AlterConfigsRequestData request) {
        List<Alteration> alterations = request.resources().stream()
                .map(resource -> new Alteration(
                        resource.resourceType(),
                        resource.resourceName(),
                        true,
                        resource.configs().stream()
                                .map(config -> new Edit(ConfigChange.Kind.SET.id(), config.name(), config.value()))
                                .toList()))
                .toList();
        return alterer.alter(caller, alterations, request.validateOnly())
                .thenApply(errors -> response(request, errors::get));
    }

    @Override
    public AlterConfigsResponseData failure(short version, AlterConfigsRequestData request, Errors error) {
        return response(request, index -> new ApiError(error, null));
    }

    private static AlterConfigsResponseData response(AlterConfigsRequestData request, IntFunction<ApiError> results) {
        AlterConfigsResponseData response = new AlterConfigsResponseData();
        for (AlterConfigsResource resource : request.resources()) {
            ApiError error = results.apply(response.responses().size());
            response.responses()
                    .add(new AlterConfigsResourceResponse()
                            .setResourceType(resource.resourceType())
                            .setResourceName(resource.resourceName())
                            .setErrorCode(error.error().code())
                            .setErrorMessage(error.isFailure() ? error.messageWithFallback() : null));
        }
        return response;
    }
}
