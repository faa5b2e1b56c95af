package io.braid.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * Estimates the heap that a message needs before it is parsed, because two bytes can become an object of several
 * hundred. Single use, on one thread.
 */
final class ProtobufSize {
    private static final int MESSAGE_BYTES = 200;
    private static final int FIELD_BYTES = 48;
    /** The cost per byte of packed numbers, which are boxed. */
    private static final int PACKED_FACTOR = 12;

    private final TypeRegistry types;
    private final ExtensionRegistry extensions;
    private long bytes;

    ProtobufSize(TypeRegistry types, ExtensionRegistry extensions) {
        this.extensions = extensions;
        this.types = types;
    }

    /** Throws if the message is too large or too deep to parse, or has a string that parsing would change. */
    void check(CodedInputStream in, Descriptor type) throws IOException {
        message(in, type, 1);
    }

    /** Throws if the message that some JSON describes is too large. */
    void checkJson(JsonNode json, int maxOneofs) throws SchemaException {
        long keys = json.isObject() ? json.size() : 0;
        add(2L * FIELD_BYTES * (1 + keys) + (json.isContainerNode() ? MESSAGE_BYTES + 4L * maxOneofs : 0));
        for (JsonNode child : json) {
            checkJson(child, maxOneofs);
        }
    }

    private void message(CodedInputStream in, Descriptor type, int depth) throws IOException {
        if (depth > SchemaLimits.MAX_DEPTH) {
            throw SchemaException.tooDeep();
        }
        add(MESSAGE_BYTES + 4L * type.toProto().getOneofDeclCount());
        boolean isAny = type.getFullName().equals("google.protobuf.Any");
        String typeUrl = "";
        ByteString packed = ByteString.EMPTY;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = field(type, WireFormat.getTagFieldNumber(tag));
            int wireType = WireFormat.getTagWireType(tag);
            boolean delimited = wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (wireType == WireFormat.WIRETYPE_END_GROUP) {
                break; // the parser checks that it matches the start
            } else if (wireType == WireFormat.WIRETYPE_START_GROUP
                    && field != null
                    && field.getType() == FieldDescriptor.Type.GROUP) {
                message(in, field.getMessageType(), depth + 1);
            } else if (isAny && delimited && field != null) {
                ByteString content = in.readBytes();
                add(2L * content.size());
                typeUrl = field.getNumber() == Any.TYPE_URL_FIELD_NUMBER ? content.toStringUtf8() : typeUrl;
                packed = field.getNumber() == Any.VALUE_FIELD_NUMBER ? content : packed;
            } else if (delimited && field != null && field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outer = in.pushLimit(in.readRawVarint32());
                message(in, field.getMessageType(), depth + 1);
                in.popLimit(outer);
            } else if (delimited
                    && field != null
                    && field.getType() == FieldDescriptor.Type.STRING
                    && !isDescriptor(type)) {
                int before = in.getTotalBytesRead();
                // The parser replaces the invalid bytes of a proto2 string.
                if (!in.readBytes().isValidUtf8()) {
                    throw new SchemaException("field " + field.getName() + " is not valid UTF-8");
                }
                add(FIELD_BYTES + 2L * (in.getTotalBytesRead() - before));
            } else {
                int before = in.getTotalBytesRead();
                in.skipField(tag);
                int factor = wireType == WireFormat.WIRETYPE_START_GROUP
                        ? MESSAGE_BYTES
                        : delimited && field != null && field.isPackable() ? PACKED_FACTOR : 2;
                add((field == null ? MESSAGE_BYTES : FIELD_BYTES) + (long) factor * (in.getTotalBytesRead() - before));
            }
        }
        Descriptor packedType = ProtobufJson.find(types, typeUrl);
        if (packedType != null) { // the JSON printer parses the content of an Any
            message(packed.newCodedInput(), packedType, depth + 1);
        }
    }

    /** Returns whether a message is part of a schema. Stored schemas must stay readable. */
    private static boolean isDescriptor(Descriptor type) {
        return type.getFile().equals(DescriptorProtos.getDescriptor());
    }

    private FieldDescriptor field(Descriptor type, int number) {
        var extension = type.isExtendable() ? extensions.findImmutableExtensionByNumber(type, number) : null;
        return extension == null ? type.findFieldByNumber(number) : extension.descriptor;
    }

    private void add(long more) throws SchemaException {
        bytes += more;
        if (bytes > SchemaLimits.MAX_MESSAGE_HEAP_BYTES) {
            throw new SchemaException("the message would need more than " + (SchemaLimits.MAX_MESSAGE_HEAP_BYTES >> 20)
                    + " MiB of memory");
        }
    }
}
