package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * The batches that a scan found. Results and their shards have the order of the request.
 */
public final class ScanFetchResponse extends VendorMessage {
    /**
     * The result for one selection.
     *
     * @param error UNSUPPORTED_FOR_MESSAGE_FORMAT, here or for a shard, if only Fetch can read the topic
     * @param movedDigest identifies the selection's set of moved partitions; 0 if it is empty
     * @param moved all selected partitions that have ever completed a move, in any shard, if the digest differs from the request's. Scans omit them, so the client must fetch them by offset
     * @param shards one per requested position, unless there is an error
     * @param route for a pattern, present instead of {@code moved} if the digest differs
     */
    public record Result(
            Errors error, long movedDigest, RangeSet moved, List<Shard> shards, Optional<PatternRoute> route) {
        public Result(Errors error, long movedDigest, RangeSet moved, List<Shard> shards) {
            this(error, movedDigest, moved, shards, Optional.empty());
        }

        void write(ByteWriter out) {
            out.writeSigned(error.code());
            out.writeSigned(movedDigest);
            moved.write(out);
            out.writeList(shards, (to, one) -> one.write(to));
            out.writeBoolean(route.isPresent());
            route.ifPresent(changed -> changed.write(out));
        }

        static Result read(ByteReader in) {
            return new Result(
                    Errors.forCode((short) in.readSigned()),
                    in.readSigned(),
                    RangeSet.read(in),
                    in.readList(Shard::read),
                    in.readBoolean() ? Optional.of(PatternRoute.read(in)) : Optional.empty());
        }
    }

    /**
     * The result for one position.
     *
     * @param next the position at which to continue
     * @param endOffset the log-wide offset at which the committed log ended, at some time after the request arrived
     * @param truncated whether the log diverged before the requested position; {@code next} is then the point of divergence, and there are no batches
     */
    public record Shard(Errors error, ShardPosition next, long endOffset, boolean truncated, ScannedBatches batches) {
        void write(ByteWriter out) {
            out.writeSigned(error.code());
            next.write(out);
            out.writeSigned(endOffset);
            out.writeBoolean(truncated);
            batches.write(out);
        }

        static Shard read(ByteReader in) {
            return new Shard(
                    Errors.forCode((short) in.readSigned()),
                    ShardPosition.read(in),
                    in.readSigned(),
                    in.readBoolean(),
                    ScannedBatches.read(in));
        }
    }

    private Errors error = Errors.NONE;
    private int throttleTimeMs;
    private List<Result> results = List.of();

    public ScanFetchResponse() {
        super(ScanApis.SCAN_FETCH);
    }

    /**
     * Creates a response.
     *
     * @param results one per selection, unless there is an error
     */
    public ScanFetchResponse(Errors error, int throttleTimeMs, List<Result> results) {
        this();
        this.error = error;
        this.throttleTimeMs = throttleTimeMs;
        this.results = results;
    }

    public Errors error() {
        return error;
    }

    public int throttleTimeMs() {
        return throttleTimeMs;
    }

    public List<Result> results() {
        return results;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeSigned(error.code());
        out.writeSigned(throttleTimeMs);
        out.writeList(results, (to, one) -> one.write(to));
    }

    @Override
    protected void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSigned());
        throttleTimeMs = in.readSignedInt();
        results = in.readList(Result::read);
    }
}
