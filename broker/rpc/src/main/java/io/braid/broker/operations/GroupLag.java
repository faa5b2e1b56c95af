package io.braid.broker.operations;

import io.braid.protocol.page.GroupPartitionsResponse;

/**
 * The lag of a group in records.
 *
 * @param complete false if the sum omits partitions, because time ran out or their leader did not respond
 */
public record GroupLag(long records, boolean complete) {
    public static GroupLag of(GroupPartitionsResponse page) {
        return new GroupLag(page.lag(), page.isLagComplete());
    }

    public GroupLag plus(GroupLag more) {
        return new GroupLag(records + more.records, complete && more.complete);
    }
}
