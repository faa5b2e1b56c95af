package io.braid.broker.admin;

import io.braid.broker.access.Caller;
import io.braid.broker.admin.ConfigAlterer.Alteration;
import io.braid.broker.admin.ConfigAlterer.Edit;
import io.braid.broker.handler.RespondingHandler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Handles IncrementalAlterConfigs (KIP-339), which sets, deletes, appends to or subtracts from individual keys. */
public record IncrementalAlterConfigsHandler(ConfigAlterer alterer)
        implements RespondingHandler<IncrementalAlterConfigsRequestData, IncrementalAlterConfigsResponseData> {
    @Override
    public CompletableFuture<IncrementalAlterConfigsResponseData> respond(
            Caller caller, short version, IncrementalAlterConfigsRequestData request) {
        List<Alteration> alterations = request.resources().stream()
                .map(resource -> new Alteration(
                        resource.resourceType(),
                        resource.resourceName(),
                        false,
                        resource.configs().stream()
                                .map(config -> new Edit(config.configOperation(), config.name(), config.value()))
                                .toList()))
                .toList();
        return alterer.alter(caller, alterations, request.validateOnly())
                .thenApply(errors -> response(request, errors::get));
    }

    @Override
    public IncrementalAlterConfigsResponseData failure(
            short version, IncrementalAlterConfigsRequestData request, Errors error) {
        return response(request, index -> new ApiError(error, null));
    }

    private static IncrementalAlterConfigsResponseData response(
            IncrementalAlterConfigsRequestData request, IntFunction<ApiError> results) {
        IncrementalAlterConfigsResponseData response = new IncrementalAlterConfigsResponseData();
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
