/**
 * {@code braid log}: inspects and verifies the logs in a data directory. Start with
 * {@link io.braid.cli.log.LogCommand}.
 */
package io.braid.cli.log;
