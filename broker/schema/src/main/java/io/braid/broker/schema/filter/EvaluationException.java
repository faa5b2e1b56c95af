package io.braid.broker.schema.filter;

/** Reports that an expression has no result for one record. It has no stack trace, because every record may cause one. */
final class EvaluationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    EvaluationException(String reason) {
        super(reason, null, false, false);
    }
}
