/** Tiered storage, backups and restores on a faulty object store. Start with {@code ArchiveWorkload}. */
package io.braid.simulation.archive;
