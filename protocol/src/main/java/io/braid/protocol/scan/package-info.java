/**
 * The messages with which a consumer reads a wide topic in the order of its shards' logs, without naming its
 * partitions. Start at {@link io.braid.protocol.scan.ScanFetchRequest}. A message is used by one thread at a time.
 */
package io.braid.protocol.scan;
