/**
 * Consumer group membership and committed offsets. {@link io.braid.client.consumer.group.GroupMember} does the I/O
 * through the cluster client, while pure state machines make the decisions. {@code ServerAssignedMembership} (KIP-848)
 * and {@code ClassicMembership} (JoinGroup and SyncGroup) produce requests and events, and {@code CommitQueue} orders
 * offset commits. Everything is owned by the client's event loop.
 */
@Internal(except = {ClassicAssignor.class, GroupConfig.class, GroupProtocol.class})
package io.braid.client.consumer.group;

import io.braid.client.annotation.Internal;
