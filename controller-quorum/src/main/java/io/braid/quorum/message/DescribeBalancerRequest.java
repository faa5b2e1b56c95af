package io.braid.quorum.message;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Requests the status of the balancer from the active controller, or from a broker, which forwards the request. */
public final class DescribeBalancerRequest extends VendorMessage {
    public DescribeBalancerRequest() {
        super(VendorApis.DESCRIBE_BALANCER);
    }

    @Override
    protected void encode(ByteWriter out) {}

    @Override
    protected void decode(ByteReader in) {}
}
