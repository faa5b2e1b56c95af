package io.braid.controller;

import static io.braid.controller.Codec.BOOL;
import static io.braid.controller.Codec.INT64;
import static io.braid.controller.Codec.INT8;
import static io.braid.controller.Codec.STRING;
import static io.braid.controller.Codec.VARINT;
import static io.braid.controller.Codec.VARSHORT;
import static io.braid.controller.Codec.record;

import io.braid.image.AclGrant;
import io.braid.image.Configs;
import io.braid.image.ControllerImage;
import io.braid.image.DelegationToken;
import io.braid.image.Endpoint;
import io.braid.image.FeatureRange;
import io.braid.image.HostPattern;
import io.braid.image.HostPermissions;
import io.braid.image.Placement;
import io.braid.image.ResourceName;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;

/** Codecs for the fields that commands and records share. */
final class FieldCodecs {
    static final Codec<Configs> CONFIGS = new Codec<>(FieldCodecs::writeConfigs, FieldCodecs::readConfigs);
    static final Codec<List<Placement>> PLACEMENTS =
            new Codec<>(FieldCodecs::writePlacements, FieldCodecs::readPlacements);
    static final Codec<Endpoint> ENDPOINT = record(Endpoint.class, STRING, STRING, VARINT);
    static final Codec<FeatureRange> FEATURE = record(FeatureRange.class, STRING, VARSHORT, VARSHORT);
    static final Codec<ControllerImage> CONTROLLER =
            record(ControllerImage.class, VARINT, VARINT, STRING, VARINT, VARINT, BOOL);
    static final Codec<DelegationToken> TOKEN =
            record(DelegationToken.class, STRING, STRING, STRING, STRING.list(), INT64, INT64, INT64);

    private static final Codec<ResourceName> RESOURCE = record(ResourceName.class, INT8, BOOL, STRING);
    private static final Codec<HostPermissions> HOST =
            record(HostPermissions.class, STRING.as(HostPattern::of, HostPattern::toString), VARINT, VARINT);
    static final Codec<AclGrant> GRANT = record(AclGrant.class, STRING, RESOURCE, HOST.list());
    static final Codec<AclBinding> ACL = new Codec<>(FieldCodecs::writeAcl, FieldCodecs::readAcl);

    /** A command inside another command. The method references avoid a cycle of class initializers. */
    static final Codec<Command> NESTED = new Codec<>(CommandCodec::writeNested, CommandCodec::readNested);

    private FieldCodecs() {}

    private static void writeConfigs(ByteWriter out, Configs configs) {
        out.writeVarint(configs.size());
        configs.forEach((key, value) -> {
            out.writeString(key);
            out.writeString(value);
        });
    }

    private static Configs readConfigs(ByteReader in) {
        int count = in.readVarint();
        if (count < 0 || count > in.remaining()) {
            throw new MalformedException("config count " + count + " exceeds the remaining bytes");
        }
        if (count == 0) {
            return Configs.EMPTY;
        }
        Map<String, String> configs = new HashMap<>();
        for (int i = 0; i < count; i++) {
            configs.put(in.readString(), in.readString());
        }
        return Configs.of(configs);
    }

    /** Writes one ACL: its resource, principal, host, operation and permission. */
    private static void writeAcl(ByteWriter out, AclBinding acl) {
        RESOURCE.write(out, ResourceName.of(acl.pattern()));
        out.writeString(acl.entry().principal());
        out.writeString(acl.entry().host());
        out.writeByte(acl.entry().operation().code());
        out.writeByte(acl.entry().permissionType().code());
    }

    private static AclBinding readAcl(ByteReader in) {
        return new AclBinding(
                RESOURCE.read(in).toPattern(),
                new AccessControlEntry(
                        in.readString(),
                        in.readString(),
                        AclOperation.fromCode(in.readByte()),
                        AclPermissionType.fromCode(in.readByte())));
    }

    private static void writePlacements(ByteWriter out, List<Placement> placements) {
        out.writeList(placements, (to, placement) -> {
            to.writeVarint(placement.fromPartition());
            to.writeVarint(placement.poolId());
            to.writeVarint(placement.first());
            to.writeVarint(placement.stride());
            to.writeVarint(placement.modulus());
        });
    }

    private static List<Placement> readPlacements(ByteReader in) {
        return in.readList(from -> new Placement(
                from.readVarint(), from.readVarint(), from.readVarint(), from.readVarint(), from.readVarint()));
    }

    /** Returns the format of a nested CreateTopics command. */
    static Codec<Command.CreateTopics> nestedCreate(Function<String, RuntimeException> rejection) {
        return NESTED.as(
                command -> {
                    if (command instanceof Command.CreateTopics create) {
                        return create;
                    }
                    throw rejection.apply("the nested command is not CreateTopics");
                },
                create -> create);
    }
}
