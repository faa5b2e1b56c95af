/** Fills the empty directories of a stopped node from a restore point. Start at {@link io.braid.broker.archive.restore.NodeRestore}. */
package io.braid.broker.archive.restore;
