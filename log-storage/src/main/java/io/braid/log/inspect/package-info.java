/**
 * Reports the contents and problems of a log's files without opening the log; see
 * {@link io.braid.log.inspect.LogInspection}. Used by the command-line tools.
 */
package io.braid.log.inspect;
