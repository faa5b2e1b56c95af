package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.record.ClassicProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;

/** A member of a classic group. Owned by its group. */
public final class ClassicMember {

    public static final byte[] EMPTY_BYTES = {};

    private static final int MEMBER_BYTES = 300;
    private static final int PROTOCOL_BYTES = 48;

    private final String memberId;
    private final String instanceId;
    private String clientId;
    private String clientHost;
    private int rebalanceTimeoutMs;
    private int sessionTimeoutMs;
    private List<ClassicProtocol> protocols;
    private byte[] assignment = EMPTY_BYTES;

    // Transient state, lost on restart.
    private long sessionEndMs = Group.NEVER;
    private boolean isNew;
    private Reply<JoinGroupResponseData> joining;
    private Reply<SyncGroupResponseData> syncing;

    public ClassicMember(String memberId, String instanceId) {
        this.memberId = Objects.requireNonNull(memberId);
        this.instanceId = Objects.requireNonNull(instanceId);
    }

    public String memberId() {
        return memberId;
    }

    /** Returns the instance id, or "" for a dynamic member. */
    public String instanceId() {
        return instanceId;
    }

    public boolean isStatic() {
        return !instanceId.isEmpty();
    }

    public String clientId() {
        return clientId;
    }

    public String clientHost() {
        return clientHost;
    }

    public int rebalanceTimeoutMs() {
        return rebalanceTimeoutMs;
    }

    public int sessionTimeoutMs() {
        return sessionTimeoutMs;
    }

    /** Returns the supported protocols in order of preference. After a restart, only the selected one is known. */
    public List<ClassicProtocol> protocols() {
        return protocols;
    }

    /** Returns the member's metadata for a protocol, or empty if the member does not support it. */
    public Optional<byte[]> metadata(String protocol) {
        return ClassicProtocol.metadataIn(protocols, protocol);
    }

    /** Returns the assignment in the current generation, or an empty array if there is none yet. */
    public byte[] assignment() {
        return assignment;
    }

    /** Stores the settings with which the member has joined. */
    public void update(String id, String host, int rebalanceMs, int sessionMs, List<ClassicProtocol> supported) {
        clientId = id;
        clientHost = host;
        rebalanceTimeoutMs = rebalanceMs;
        sessionTimeoutMs = sessionMs;
        protocols = List.copyOf(supported);
    }

    public void assignment(byte[] given) {
        assignment = given;
    }

    public static List<ClassicProtocol> protocolsOf(JoinGroupRequestProtocolCollection requested) {
        List<ClassicProtocol> protocols = new ArrayList<>();
        for (JoinGroupRequestProtocol p : requested) {
            protocols.add(new ClassicProtocol(p.name(), p.metadata()));
        }
        return protocols;
    }

    /** Returns the member's estimated heap usage. Its assignment is counted with the group's record instead. */
    public long bytes() {
        return bytesOf(memberId, instanceId, clientId, clientHost, protocols);
    }

    public static long bytesOf(
            String memberId, String instanceId, String clientId, String clientHost, List<ClassicProtocol> protocols) {
        long topicBytes = 0;
        for (ClassicProtocol protocol : protocols) {
            topicBytes = Math.max(topicBytes, SubscribedTopics.estimate(protocol.metadata()));
        }
        return MEMBER_BYTES
                + CoordinatorFootprint.of(memberId)
                + CoordinatorFootprint.of(instanceId)
                + CoordinatorFootprint.of(clientId)
                + CoordinatorFootprint.of(clientHost)
                + bytesOf(protocols)
                + topicBytes;
    }

    /** Returns the estimated heap usage of a list of protocols. */
    public static long bytesOf(List<ClassicProtocol> protocols) {
        long bytes = 0;
        for (ClassicProtocol protocol : protocols) {
            bytes += PROTOCOL_BYTES + CoordinatorFootprint.of(protocol.name()) + protocol.metadata().length;
        }
        return bytes;
    }

    /** Extends the session to {@code timeoutMs} from now. */
    void renewSession(long nowMs, int timeoutMs) {
        sessionEndMs = nowMs + timeoutMs;
    }

    long sessionEndMs() {
        return sessionEndMs;
    }

    /** Sets whether the member has joined but not yet been in a generation. Such a member can expire while it waits. */
    public void isNew(boolean is) {
        isNew = is;
    }

    /** Returns when the member expires. A member that waits for a response never expires, unless it is new. */
    long expiresMs() {
        return !isNew && (isJoining() || isSyncing()) ? Group.NEVER : sessionEndMs;
    }

    public boolean isJoining() {
        return joining != null;
    }

    public boolean isSyncing() {
        return syncing != null;
    }

    public void joining(Reply<JoinGroupResponseData> reply) {
        joining = reply;
    }

    public void syncing(Reply<SyncGroupResponseData> reply) {
        syncing = reply;
    }

    /** Returns and clears the pending JoinGroup reply, or returns null if there is none. */
    public Reply<JoinGroupResponseData> takeJoining() {
        Reply<JoinGroupResponseData> taken = joining;
        joining = null;
        return taken;
    }

    public Reply<SyncGroupResponseData> takeSyncing() {
        Reply<SyncGroupResponseData> taken = syncing;
        syncing = null;
        return taken;
    }
}
