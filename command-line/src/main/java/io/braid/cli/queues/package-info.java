/** The {@code braid queues} commands, which operate share groups. Start at {@link io.braid.cli.queues.QueuesCommand}. */
package io.braid.cli.queues;
