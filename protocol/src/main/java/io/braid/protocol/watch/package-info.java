/**
 * The messages of the metadata watch, with which Braid's clients follow topics and shards without polling. Read
 * {@link io.braid.protocol.watch.MetadataWatchRequest} first. A message is owned by the thread that created it.
 */
package io.braid.protocol.watch;
