package io.braid.broker.shard.retention;

import org.apache.kafka.common.protocol.Errors;

/** Receives the new log start offset, or the error that prevented the move. Called on any thread. */
@FunctionalInterface
public interface LogStartCallback {
    void onComplete(Errors error, long logStartOffset);
}
