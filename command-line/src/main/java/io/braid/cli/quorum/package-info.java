/**
 * {@code braid quorum}: shows and changes the members of the controller quorum. Start with
 * {@link io.braid.cli.quorum.QuorumCommand}.
 */
package io.braid.cli.quorum;
