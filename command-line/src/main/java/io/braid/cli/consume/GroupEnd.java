package io.braid.cli.consume;

import io.braid.client.consumer.ConsumerRecord;

/** The point at which a group member stops reading. Confined to one thread. */
interface GroupEnd {
    /** Returns whether a record and the rest of its partition must stay unread. */
    boolean excludes(ConsumerRecord<byte[], byte[]> record);

    /**
     * Returns whether the whole group has reached the end. Call it after each poll.
     *
     * @param idle whether the poll returned nothing, so that there is time to check the other members
     */
    boolean isReached(boolean idle);
}
