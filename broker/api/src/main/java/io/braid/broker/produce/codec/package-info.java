/**
 * Decompresses produced batches from buffer to buffer, with reused contexts. It handles only well-formed data in the
 * layouts that clients write. Everything else is left to the streams of kafka-clients, which decide whether it is valid.
 */
package io.braid.broker.produce.codec;
