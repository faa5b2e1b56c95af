/**
 * Recovers a log from its files when it is opened, and rebuilds the files that can be derived from the others. Read
 * {@link io.braid.log.recovery.LogRecovery} first. Internal to this module.
 */
package io.braid.log.recovery;
