package io.braid.broker.operator;

import io.braid.broker.share.NamedTotals;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** A page of share groups with their totals. */
public final class ListQueuesResponse extends OperatorResponse {

    private List<NamedTotals> groups = List.of();
    private String next = "";
    private String incomplete = "";

    public ListQueuesResponse() {
        super(OperatorApis.LIST_QUEUES);
    }

    public ListQueuesResponse(Errors error, String message) {
        super(OperatorApis.LIST_QUEUES, error, message);
    }

    public ListQueuesResponse(List<NamedTotals> groups, String next, String incomplete) {
        this();
        this.groups = List.copyOf(groups);
        this.next = next;
        this.incomplete = incomplete;
    }

    public List<NamedTotals> groups() {
        return groups;
    }

    /** Returns the id after which the next page starts, or "" if this is the last. */
    public String next() {
        return next;
    }

    /** Returns the reason why the page omits some shards, or "". */
    public String incomplete() {
        return incomplete;
    }

    @Override
    void encodeBody(ByteWriter out) {
        out.writeList(groups, NamedTotals::write);
        out.writeString(next);
        out.writeString(incomplete);
    }

    @Override
    void decodeBody(ByteReader in) {
        groups = in.readList(NamedTotals::read);
        next = in.readString();
        incomplete = in.readString();
    }
}
