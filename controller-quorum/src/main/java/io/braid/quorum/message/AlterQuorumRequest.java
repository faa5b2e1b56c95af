package io.braid.quorum.message;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.VendorMessage;
import java.util.Objects;

/** Changes the set of controllers. Sent to the active controller; safe to retry. */
public final class AlterQuorumRequest extends VendorMessage {
    /** The requested change. */
    public enum Change {
        /** Expects a new controller, which may start with an empty directory and then becomes a voter. */
        ADD(0),
        /** Removes a controller from the voters. */
        REMOVE(1),
        /** Allows a controller that lost its disk to start with an empty directory and a new generation. */
        REPLACE(2),
        /** Announces that an expected controller is about to start for the first time. */
        CLAIM(3);

        private final int id;

        Change(int id) {
            this.id = id;
        }

        private static Change of(int id) {
            for (Change each : values()) {
                if (each.id == id) {
                    return each;
                }
            }
            throw new MalformedException("unknown quorum change type " + id);
        }
    }

    private Change change = Change.ADD;
    private int nodeId;
    private int generation;
    private String host = "";
    private int controllerPort;
    private int raftPort;

    public AlterQuorumRequest() {
        super(VendorApis.ALTER_QUORUM);
    }

    private AlterQuorumRequest(
            Change change, int nodeId, int generation, String host, int controllerPort, int raftPort) {
        this();
        this.change = Objects.requireNonNull(change);
        this.nodeId = nodeId;
        this.generation = generation;
        this.host = Objects.requireNonNull(host);
        this.controllerPort = controllerPort;
        this.raftPort = raftPort;
    }

    public static AlterQuorumRequest add(int nodeId, String host, int controllerPort, int raftPort) {
        return new AlterQuorumRequest(Change.ADD, nodeId, 0, host, controllerPort, raftPort);
    }

    public static AlterQuorumRequest remove(int nodeId) {
        return new AlterQuorumRequest(Change.REMOVE, nodeId, 0, "", 0, 0);
    }

    /** Replaces a controller at the same address. */
    public static AlterQuorumRequest replace(int nodeId) {
        return new AlterQuorumRequest(Change.REPLACE, nodeId, 0, "", 0, 0);
    }

    /** Replaces a controller at a new address. */
    public static AlterQuorumRequest replace(int nodeId, String host, int controllerPort, int raftPort) {
        return new AlterQuorumRequest(Change.REPLACE, nodeId, 0, host, controllerPort, raftPort);
    }

    public static AlterQuorumRequest claim(int nodeId, int generation) {
        return new AlterQuorumRequest(Change.CLAIM, nodeId, generation, "", 0, 0);
    }

    public Change change() {
        return change;
    }

    public int nodeId() {
        return nodeId;
    }

    /** Returns the claimed generation, for CLAIM. */
    public int generation() {
        return generation;
    }

    /** Returns the host, or "" if the address is unchanged or irrelevant. */
    public String host() {
        return host;
    }

    public int controllerPort() {
        return controllerPort;
    }

    public int raftPort() {
        return raftPort;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeByte(change.id);
        out.writeVarint(nodeId);
        out.writeVarint(generation);
        out.writeString(host);
        out.writeVarint(controllerPort);
        out.writeVarint(raftPort);
    }

    @Override
    protected void decode(ByteReader in) {
        change = Change.of(in.readByte());
        nodeId = in.readVarint();
        generation = in.readVarint();
        host = in.readString();
        controllerPort = in.readVarint();
        raftPort = in.readVarint();
    }
}
