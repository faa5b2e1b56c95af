package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The reasons why a broker cannot be stopped now. */
public final class RestartCheckResponse extends OperatorResponse {
    private List<RestartCheck.Reason> reasons = List.of();

    public RestartCheckResponse() {
        super(OperatorApis.RESTART_CHECK);
    }

    public RestartCheckResponse(Errors error, String message) {
        super(OperatorApis.RESTART_CHECK, error, message);
    }

    public RestartCheckResponse(List<RestartCheck.Reason> reasons) {
        this();
        this.reasons = List.copyOf(reasons);
    }

    /** Returns the reasons, or an empty list if the broker can be stopped. */
    public List<RestartCheck.Reason> reasons() {
        return reasons;
    }

    @Override
    void encodeBody(ByteWriter out) {
        out.writeList(reasons, (to, reason) -> {
            to.writeString(reason.kind());
            to.writeString(reason.message());
        });
    }

    @Override
    void decodeBody(ByteReader in) {
        reasons = in.readList(from -> new RestartCheck.Reason(from.readString(), from.readString()));
    }
}
