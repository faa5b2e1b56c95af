package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.Arrays;
import java.util.List;

/** One result for each group of a {@link CopyOffsetsRequest}, in order. */
public final class CopyOffsetsResponse extends ReplicationMessage {
    private List<Result> results = List.of();

    /** The outcome for a group. If its offsets have different outcomes, the highest code applies. */
    public enum Outcome {
        COPIED(0),
        /** An offset was copied without its metadata. */
        METADATA_TOO_LARGE(1),
        /** An offset was committed on this cluster and is behind the source's. */
        COMMITTED_HERE(2),
        HAS_MEMBERS(3),
        /** The coordinator's budget has no room for an offset. */
        NO_MEMORY(4),
        /** The broker is not the coordinator or is not ready, or the sender is no longer the driver. */
        RETRY(5);

        private final int code;

        Outcome(int code) {
            this.code = code;
        }

        private static Outcome of(int code) {
            return Arrays.stream(values())
                    .filter(outcome -> outcome.code == code)
                    .findFirst()
                    .orElse(RETRY);
        }
    }

    /** An outcome, with a topic to which it applies, or "". */
    public record Result(Outcome outcome, String topic) {
        public static final Result COPIED = new Result(Outcome.COPIED, "");
        public static final Result RETRY = new Result(Outcome.RETRY, "");

        /** Returns the result with the more urgent outcome. */
        public Result or(Result other) {
            return other.outcome.code > outcome.code ? other : this;
        }
    }

    public CopyOffsetsResponse() {
        super(ReplicationApis.COPY_OFFSETS);
    }

    public CopyOffsetsResponse(List<Result> results) {
        this();
        this.results = List.copyOf(results);
    }

    public List<Result> results() {
        return results;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeList(results, (to, result) -> {
            to.writeVarint(result.outcome().code);
            to.writeString(result.topic());
        });
    }

    @Override
    protected void decode(ByteReader in) {
        results = in.readList(from -> new Result(Outcome.of(from.readVarint()), from.readString()));
    }
}
