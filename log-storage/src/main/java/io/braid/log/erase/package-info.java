/**
 * Erases deleted topics and the records of selected keys from a log, and verifies the result. Start reading at {@link
 * io.braid.log.erase.LogErasure}.
 *
 * <p>This package only searches and marks segments. Merging, compaction and the archive rewrite the marked segments, and the
 * search then reads their replacements.
 */
package io.braid.log.erase;
