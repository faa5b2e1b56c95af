package io.braid.broker.operate;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.operator.DescribeHealthRequest;
import io.braid.broker.operator.DescribeHealthResponse;
import io.braid.broker.operator.HealthIssue;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeHealth, which returns the problems that this broker finds in its own metrics.
 *
 * @param background reads the metrics, some of which query the file system
 */
record DescribeHealthHandler(
        MetadataSource metadata, Supplier<List<HealthIssue>> issues, IntSupplier diskPercent, Executor background)
        implements RespondingHandler<DescribeHealthRequest, DescribeHealthResponse> {

    @Override
    public CompletableFuture<DescribeHealthResponse> respond(
            Caller caller, short version, DescribeHealthRequest request) {
        long imageVersion = metadata.image().version();
        return CompletableFuture.supplyAsync(
                () -> new DescribeHealthResponse(imageVersion, issues.get(), diskPercent.getAsInt()), background);
    }

    @Override
    public DescribeHealthResponse failure(short version, DescribeHealthRequest request, Errors error) {
        return new DescribeHealthResponse(error, error.message());
    }
}
