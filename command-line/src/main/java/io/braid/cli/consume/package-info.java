/**
 * {@code braid consume}: prints the records of topics. Start with {@link io.braid.cli.consume.ConsumeCommand}.
 *
 * <p>Where {@code braid consume} cannot scan more than 10,000 partitions, it polls their end offsets, so new records
 * can take seconds to appear.
 */
package io.braid.cli.consume;
