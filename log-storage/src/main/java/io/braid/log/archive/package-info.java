/**
 * The background work of a shard's archive. The leader uploads, rewrites and deletes objects; every replica follows the
 * catalog and frees its disk. Start at {@link io.braid.log.archive.LogArchive}.
 */
package io.braid.log.archive;
