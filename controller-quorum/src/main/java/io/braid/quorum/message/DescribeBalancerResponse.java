package io.braid.quorum.message;

import io.braid.controller.balance.BalancerStatus;
import io.braid.controller.balance.Remedy;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** The status of the balancer. */
public final class DescribeBalancerResponse extends VendorResponse {
    private BalancerStatus status = BalancerStatus.NONE;

    public DescribeBalancerResponse() {
        super(VendorApis.DESCRIBE_BALANCER);
    }

    public DescribeBalancerResponse(Errors error, String message, Leader leader) {
        super(VendorApis.DESCRIBE_BALANCER, error, message, leader);
    }

    public DescribeBalancerResponse(BalancerStatus status) {
        this();
        this.status = status;
    }

    public BalancerStatus status() {
        return status;
    }

    @Override
    protected void encodeBody(ByteWriter out) {
        out.writeString(status.mode());
        out.writeString(status.state());
        out.writeList(status.notes(), ByteWriter::writeString);
        out.writeList(status.brokers(), (to, broker) -> {
            to.writeVarint(broker.id());
            to.writeSigned(broker.traffic());
            to.writeSigned(broker.bytes());
            to.writeSigned(broker.diskPercent());
        });
        out.writeList(status.decisions(), (to, entry) -> {
            to.writeSigned(entry.timeMs());
            write(to, entry.remedy());
            to.writeString(entry.outcome());
        });
    }

    private static void write(ByteWriter out, Remedy remedy) {
        out.writeString(remedy.kind().label());
        out.writeVarint(remedy.shardId());
        out.writeString(remedy.topic());
        out.writeSigned(remedy.partition());
        out.writeVarint(remedy.from());
        out.writeVarint(remedy.to());
        out.writeVarlong(remedy.bytes());
        out.writeString(remedy.reason());
    }

    @Override
    protected void decodeBody(ByteReader in) {
        status = new BalancerStatus(
                in.readString(),
                in.readString(),
                in.readList(ByteReader::readString),
                in.readList(from -> new BalancerStatus.Broker(
                        from.readVarint(), from.readSigned(), from.readSigned(), from.readSignedInt())),
                in.readList(from -> new BalancerStatus.Entry(from.readSigned(), readRemedy(from), from.readString())));
    }

    private static Remedy readRemedy(ByteReader in) {
        String label = in.readString();
        Remedy.Kind kind = Stream.of(Remedy.Kind.values())
                .filter(one -> one.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new MalformedException("unknown kind of move " + label));
        return new Remedy(
                kind,
                in.readVarint(),
                in.readString(),
                in.readSignedInt(),
                in.readVarint(),
                in.readVarint(),
                in.readVarlong(),
                in.readString());
    }
}
