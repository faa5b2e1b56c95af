/** The contents of a shard's archive, and the part of it that has replaced a replica's own segments. */
package io.braid.log.catalog;
