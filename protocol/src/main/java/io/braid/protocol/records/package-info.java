/**
 * Record batches of format v2 as bytes: their header fields, streaming access to their records, and the records of a
 * fetch response.
 *
 * <p>Read {@link io.braid.protocol.records.BatchHeader} first.
 */
package io.braid.protocol.records;
