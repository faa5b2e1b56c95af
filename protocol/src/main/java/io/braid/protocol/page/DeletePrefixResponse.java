package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The progress of a deletion by prefix. */
public final class DeletePrefixResponse extends PageResponse {
    private int deleted;
    private long partitions;
    private int denied;
    private String next = "";

    public DeletePrefixResponse() {
        this(Errors.NONE);
    }

    public DeletePrefixResponse(Errors error) {
        super(PageApis.DELETE_TOPICS, error);
    }

    /**
     * Creates a successful response.
     *
     * @param deleted the number of deleted topics
     * @param partitions their total number of partitions
     * @param denied the number of topics that the caller may not delete
     * @param next the name to continue after, or empty if the deletion is complete
     */
    public DeletePrefixResponse(int deleted, long partitions, int denied, String next) {
        this();
        this.deleted = deleted;
        this.partitions = partitions;
        this.denied = denied;
        this.next = next;
    }

    public int deleted() {
        return deleted;
    }

    public long partitions() {
        return partitions;
    }

    public int denied() {
        return denied;
    }

    public String next() {
        return next;
    }

    @Override
    List<Object> fields() {
        return List.of(deleted, partitions, denied, next);
    }

    @Override
    void encodePage(ByteWriter out) {
        out.writeVarint(deleted);
        out.writeVarlong(partitions);
        out.writeVarint(denied);
        out.writeString(next);
    }

    @Override
    void decodePage(ByteReader in) {
        deleted = in.readVarint();
        partitions = in.readVarlong();
        denied = in.readVarint();
        next = in.readString();
    }
}
