package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The totals for a range of topics, sorted by prefix. Records and bytes cover only partitions this broker leads. */
public final class TopicSumsResponse extends PageResponse {
    private List<TopicSum> sums = List.of();
    private PartitionCursor next = PartitionCursor.START;

    public TopicSumsResponse() {
        this(Errors.NONE);
    }

    public TopicSumsResponse(Errors error) {
        super(PageApis.TOPIC_SUMS, error);
    }

    /**
     * Creates a successful response.
     *
     * @param next the end of the range, or {@link PartitionCursor#START} if there are no more topics
     */
    public TopicSumsResponse(List<TopicSum> sums, PartitionCursor next) {
        this();
        this.sums = List.copyOf(sums);
        this.next = next;
    }

    public List<TopicSum> sums() {
        return sums;
    }

    public PartitionCursor next() {
        return next;
    }

    @Override
    List<Object> fields() {
        return List.of(sums, next);
    }

    @Override
    void encodePage(ByteWriter out) {
        out.writeList(sums, (to, sum) -> sum.write(to));
        next.write(out);
    }

    @Override
    void decodePage(ByteReader in) {
        sums = in.readList(TopicSum::read);
        next = PartitionCursor.read(in);
    }
}
