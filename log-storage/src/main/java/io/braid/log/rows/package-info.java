/**
 * Fixed-size rows, stored on the heap without an object per row ({@link io.braid.log.rows.RowChunks}) or in files of
 * checksummed pages ({@link io.braid.log.rows.RowFile}), such as index files and checkpoints. The shard thread owns the
 * chunks; any thread may use views and open files.
 */
package io.braid.log.rows;
