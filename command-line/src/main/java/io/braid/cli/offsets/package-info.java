/**
 * Resolves start positions and timestamps to offsets for {@code braid consume} and {@code braid groups}. Start with
 * {@link io.braid.cli.offsets.OffsetLookup}.
 */
package io.braid.cli.offsets;
