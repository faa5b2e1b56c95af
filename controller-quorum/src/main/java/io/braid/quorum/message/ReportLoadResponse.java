package io.braid.quorum.message;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.protocol.Errors;

/** Acknowledges a load report, and sets the time until the next one. */
public final class ReportLoadResponse extends VendorResponse {
    private long intervalMs;

    public ReportLoadResponse() {
        super(VendorApis.REPORT_LOAD);
    }

    public ReportLoadResponse(Errors error, Leader leader, long intervalMs) {
        super(VendorApis.REPORT_LOAD, error, "", leader);
        this.intervalMs = intervalMs;
    }

    public long intervalMs() {
        return intervalMs;
    }

    @Override
    protected void encodeBody(ByteWriter out) {
        out.writeVarlong(intervalMs);
    }

    @Override
    protected void decodeBody(ByteReader in) {
        intervalMs = in.readVarlong();
    }
}
