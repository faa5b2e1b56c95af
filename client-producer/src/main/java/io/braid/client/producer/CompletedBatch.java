package io.braid.client.producer;

/**
 * A completed batch whose callbacks have yet to be invoked.
 *
 * @param failure null if the batch was acknowledged
 */
record CompletedBatch(Batch batch, long baseOffset, long logAppendTimeMs, RuntimeException failure) {}
