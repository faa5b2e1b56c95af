package io.braid.broker.http.api;

import io.braid.broker.http.Response;
import io.braid.broker.operations.DeletionEstimates;
import io.braid.broker.operations.Estimate;
import io.braid.protocol.json.Fields;

/** The parameter with which a route changes nothing, and responds with the effect of the request on records. Stateless. */
public final class DryRun {
    public static final String PARAMETER = "dryRun";

    private DryRun() {}

    public static boolean isRequested(Call call) {
        return call.query().flag(PARAMETER);
    }

    public static DeletionEstimates estimates(Call call) {
        return new DeletionEstimates(call.client(), call.client().runtime().wallMs());
    }

    public static Response toResponse(Estimate estimate) {
        return Response.json(Fields.of("records", estimate.records())
                .with("destructive", estimate.destructive())
                .with("text", estimate.text()));
    }
}
