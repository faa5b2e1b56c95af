package io.braid.client.consumer.group;

/** An event that a membership produces and its owner dispatches later. It must capture values, not the membership's fields. */
@FunctionalInterface
interface MemberEvent {
    void dispatch(MemberEvents to);
}
