package io.braid.broker.schema;

/**
 * Bounds the work of one operation, such as validating a batch. A small schema can otherwise take exponential time. A
 * step is roughly one visit of a value or a type. Confined to one thread.
 */
public final class WorkBudget {
    private final long maxSteps;
    private long steps;

    public WorkBudget(long maxSteps) {
        this.maxSteps = maxSteps;
    }

    /** Returns the budget for a payload, or for all payloads of a batch. */
    public static WorkBudget forBytes(long bytes) {
        return new WorkBudget(SchemaLimits.BASE_STEPS + SchemaLimits.STEPS_PER_BYTE * bytes);
    }

    public boolean isExhausted() {
        return steps > maxSteps;
    }

    long spent() {
        return steps;
    }

    void spend(long more) throws SchemaException {
        steps += more;
        if (isExhausted()) {
            throw new SchemaException(
                    "the check needs more than " + maxSteps + " steps; simplify the schema or the data");
        }
    }
}
