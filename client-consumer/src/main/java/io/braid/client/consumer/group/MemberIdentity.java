package io.braid.client.consumer.group;

import java.util.Objects;

/**
 * The identity of a member at its coordinator. Immutable.
 *
 * @param memberId empty until the coordinator has assigned one, and for commits without membership
 * @param epoch the member epoch (consumer protocol) or generation (classic protocol), or -1 outside the group
 */
public record MemberIdentity(String memberId, int epoch) {
    /** The identity of a consumer that is not in a group. */
    public static final MemberIdentity NONE = new MemberIdentity("", -1);

    public MemberIdentity {
        Objects.requireNonNull(memberId, "memberId");
    }
}
