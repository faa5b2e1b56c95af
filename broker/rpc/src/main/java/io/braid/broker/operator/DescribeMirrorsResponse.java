package io.braid.broker.operator;

import io.braid.broker.link.MirrorStatus;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The status of the requested links in name order, or RESOURCE_NOT_FOUND if the named link does not exist. */
public final class DescribeMirrorsResponse extends OperatorResponse {
    private List<MirrorStatus> links = List.of();

    public DescribeMirrorsResponse() {
        super(OperatorApis.DESCRIBE_MIRRORS);
    }

    public DescribeMirrorsResponse(Errors error, String message) {
        super(OperatorApis.DESCRIBE_MIRRORS, error, message);
    }

    public DescribeMirrorsResponse(List<MirrorStatus> links) {
        this();
        this.links = List.copyOf(links);
    }

    public List<MirrorStatus> links() {
        return links;
    }

    @Override
    void encodeBody(ByteWriter out) {
        out.writeList(links, (to, link) -> link.write(to));
    }

    @Override
    void decodeBody(ByteReader in) {
        links = in.readList(MirrorStatus::read);
    }
}
