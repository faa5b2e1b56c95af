/** The records of {@code __share_group_state}. A queue is stored as rows, and each record changes some of them. Start at {@link io.braid.broker.queue.store.QueueRecord}. */
package io.braid.broker.queue.store;
