/**
 * {@code braid consume}: prints the records of a topic. Start with {@link io.braid.cli.consume.ConsumeCommand}.
 */
package io.braid.cli.consume;
