package io.braid.controller;

import io.braid.image.ImageCodecs;
import io.braid.image.acl.ResourceName;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;

/** Encodes the types of Command.schema that are not plain records. Stateless. */
final class CommandFields {
    /** The type numbers of Mirror and CreateRestoredTopics, which contain another command. */
    private static final Set<Integer> NESTING = Set.of(24, 29);

    private static final int UNCHANGED = 2;

    private CommandFields() {}

    static void writeAclBinding(ByteWriter out, AclBinding acl) {
        ImageCodecs.writeResourceName(out, ResourceName.of(acl.pattern()));
        out.writeString(acl.entry().principal());
        out.writeString(acl.entry().host());
        out.writeByte(acl.entry().operation().code());
        out.writeByte(acl.entry().permissionType().code());
    }

    static AclBinding readAclBinding(ByteReader in) {
        return new AclBinding(
                ImageCodecs.readResourceName(in).toPattern(),
                new AccessControlEntry(
                        in.readString(),
                        in.readString(),
                        AclOperation.fromCode(in.readByte()),
                        AclPermissionType.fromCode(in.readByte())));
    }

    static void writeOnOffOrUnchanged(ByteWriter out, Optional<Boolean> value) {
        out.writeByte(value.map(on -> on ? 1 : 0).orElse(UNCHANGED));
    }

    static Optional<Boolean> readOnOffOrUnchanged(ByteReader in) {
        byte code = in.readByte();
        return code == UNCHANGED ? Optional.empty() : Optional.of(code == 1);
    }

    /** Reads a command inside another command. Rejects deeper nesting, which could overflow the stack. */
    static <T extends Command> T readNested(ByteReader in, Class<T> expected) {
        int type = in.readVarint();
        if (NESTING.contains(type)) {
            throw new MalformedException("a nested command contains another one");
        }
        Command command = CommandCodecs.readCommandOfType(type, in);
        if (!expected.isInstance(command)) {
            throw new MalformedException("the nested command is not " + expected.getSimpleName());
        }
        return expected.cast(command);
    }
}
