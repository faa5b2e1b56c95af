package io.braid.broker.produce;

import org.apache.kafka.common.record.internal.CompressionType;

/** Creates batch rules for tests. */
final class TestRules {
    private TestRules() {}

    /** Returns rules without a limit on single records. */
    static BatchRules of(
            int maxBatchBytes,
            boolean logAppendTime,
            long beforeMaxMs,
            long afterMaxMs,
            boolean keysRequired,
            CompressionType codec) {
        return new BatchRules(
                maxBatchBytes,
                logAppendTime,
                beforeMaxMs,
                afterMaxMs,
                keysRequired,
                codec,
                Integer.MAX_VALUE,
                Long.MAX_VALUE,
                null,
                null,
                null);
    }
}
