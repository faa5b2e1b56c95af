/**
 * Copies an entire log to a follower that is too far behind: {@link io.braid.log.copy.LogSnapshot} serves the files and
 * {@link io.braid.log.copy.SnapshotInstall} receives them. Other modules may use this package.
 */
package io.braid.log.copy;
