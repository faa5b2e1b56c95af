/** Reads any number of partitions by scanning their shards. */
package io.braid.broker.http.record.scan;
