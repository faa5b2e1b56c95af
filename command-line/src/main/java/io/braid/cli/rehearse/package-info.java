/**
 * {@code braid rehearse}: runs a short workload so that {@code bin/braid} can build a class data sharing archive.
 * Start with {@link io.braid.cli.rehearse.RehearseCommand}.
 */
package io.braid.cli.rehearse;
