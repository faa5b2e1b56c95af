/** Creates and expires the restore points of a running cluster. Start at {@link io.braid.broker.archive.backup.Backups}. */
package io.braid.broker.archive.backup;
