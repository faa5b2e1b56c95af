/**
 * {@code braid produce}: sends lines from standard input to a topic. Start with
 * {@link io.braid.cli.produce.ProduceCommand}.
 */
package io.braid.cli.produce;
