/**
 * The file names ({@link io.braid.log.files.LogFiles}) and disk space ({@link io.braid.log.files.DirectoryState}) of a
 * log directory. Internal to this module.
 */
package io.braid.log.files;
