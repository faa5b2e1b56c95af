package io.braid.broker.operations;

/**
 * The lag of a group in records.
 *
 * @param complete false if the sum covers only the first partitions, because time ran out
 */
public record GroupLag(long records, boolean complete) {
    GroupLag plus(long more) {
        return new GroupLag(records + more, complete);
    }
}
