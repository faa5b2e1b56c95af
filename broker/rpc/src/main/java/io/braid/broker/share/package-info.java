/** The values and interfaces through which other components use a broker's queues. Start at {@link io.braid.broker.share.LedQueues}. */
package io.braid.broker.share;
