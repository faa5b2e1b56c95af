/**
 * Compares mirrored topics with their source, as a client of both clusters. Start with
 * {@link io.braid.cli.mirror.verify.Verification}; {@link io.braid.cli.mirror.verify.PartitionComparison} has the rules.
 */
package io.braid.cli.mirror.verify;
