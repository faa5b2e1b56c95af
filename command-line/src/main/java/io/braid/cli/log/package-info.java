/**
 * {@code braid log}: inspects and verifies the logs in a data directory. Start with
 * {@link io.braid.cli.log.LogCommand}.
 *
 * <p>{@code braid log inspect --records} prints only the size of a key or value that exceeds 1/64 of its heap.
 */
package io.braid.cli.log;
