package io.braid.broker.schema.filter;

import io.braid.broker.schema.Decoded;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.header.Header;

/**
 * Tests records with a JMESPath expression, and counts the records for which it has no result. One test can last tens
 * of milliseconds, so never run it on an event loop. Used by one thread at a time.
 */
public final class FieldFilter {
    /**
     * A key or value.
     *
     * @param bytes null for a null key or a tombstone
     * @param decoded empty if the bytes name no schema
     */
    public record Part(ByteBuffer bytes, Optional<Decoded> decoded) {}

    /** A record, whose parts are requested only if the expression uses them. */
    public record Input(
            int partition,
            long offset,
            long timestampMs,
            Supplier<Part> key,
            Supplier<Part> value,
            Supplier<List<Header>> headers) {}

    /** A number of records without a result, with the position and the reason of the first one. */
    public record Unevaluated(long records, int partition, long offset, String reason) {}

    private final Expressions.Term expression;
    private Unevaluated unevaluated; // null if there are none

    /** @throws IllegalArgumentException with the problem and its fix */
    public FieldFilter(String expression) {
        this.expression = Expressions.compile(expression);
    }

    public boolean matches(Input record) {
        try {
            return Evaluation.isTrue(new Evaluation(record).apply(expression, Evaluation.NULL));
        } catch (EvaluationException e) {
            unevaluated = unevaluated == null
                    ? new Unevaluated(1, record.partition(), record.offset(), e.getMessage())
                    : new Unevaluated(
                            unevaluated.records() + 1,
                            unevaluated.partition(),
                            unevaluated.offset(),
                            unevaluated.reason());
            return false;
        }
    }

    /** Returns the records without a result since the previous call. */
    public Optional<Unevaluated> drainUnevaluated() {
        Optional<Unevaluated> drained = Optional.ofNullable(unevaluated);
        unevaluated = null;
        return drained;
    }
}
