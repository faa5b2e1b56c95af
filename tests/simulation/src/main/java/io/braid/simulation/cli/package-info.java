/** The entry point of {@code braid simulate}, which combines the fault simulation with the {@code scale} subcommand. */
package io.braid.simulation.cli;
