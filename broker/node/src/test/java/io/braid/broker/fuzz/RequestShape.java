package io.braid.broker.fuzz;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;

/**
 * A field of a Kafka request or of one of Braid's requests, with the fields that it contains.
 *
 * @param path the names of the enclosing fields and of this field, joined by dots
 * @param type the encoding: the name of a Kafka type, or a type of {@link VendorRequests} in upper case
 */
record RequestShape(String path, String type, List<RequestShape> fields) {
    private static final String RANGES = "list:ranges varint:gap varint:length end";
    private static final String POSITIONS = "list:positions signed:index signed:offset signed:current_leader_epoch end";

    /** The layouts of the composite types of {@link VendorRequests}. */
    private static final Map<String, String> COMPOSITES = Map.of(
            "strings",
            "list:names string:name end",
            "rest",
            "string:method string:target string:body",
            "cursors",
            "list:cursors varint:index int64:run varint:position end",
            "points",
            "signed:epoch uuid:topic " + RANGES + " boolean:store list:points " + RANGES + " " + POSITIONS
                    + " varint:none boolean:named varint:fences end",
            "scan",
            "signed:max_wait_ms signed:min_bytes signed:max_bytes boolean:committed list:selections uuid:topic "
                    + RANGES + " signed:version " + POSITIONS + " string:pattern signed:route end",
            "keys",
            "signed:broker_id string:topic list:keys string:key end signed:partition boolean:backward signed:timestamp"
                    + " uuid:topic list:offsets varint:index varint:offset end list:epochs varint:index varint:epoch end"
                    + " signed:count signed:max_bytes",
            "changes",
            "list:changes string:topic string:key boolean:if_version boolean:if_exists list:records present:value"
                    + " string:value list:headers string:key boolean:value end signed:timestamp end end",
            "matches",
            "string:regex " + RANGES + " string:after varint:from signed:count",
            "locate",
            "uuid:topic " + RANGES + " list:shards varint:index end " + POSITIONS + " boolean:first boolean:second"
                    + " present:named signed:route list:named string:after uuid:topic varint:index end");

    static RequestShape of(short key, short version) {
        if (ApiKeys.hasId(key)) {
            return of("", ApiKeys.forId(key).messageType.requestSchemas()[version]);
        }
        return new RequestShape("", "STRUCT", parse("", VendorRequests.layout(key) + " tags:tags"));
    }

    private static RequestShape of(String path, Type type) {
        if (type instanceof Schema schema) {
            return new RequestShape(
                    path,
                    schema.isNullable() ? "NULLABLE_STRUCT" : "STRUCT",
                    Stream.of(schema.fields())
                            .map(field -> of(path + "." + field.def.name, field.def.type))
                            .toList());
        } else if (type.isArray()) {
            return new RequestShape(
                    path,
                    type instanceof CompactArrayOf ? "COMPACT_ARRAY" : "ARRAY",
                    List.of(of(path, type.arrayElementType().orElseThrow())));
        } else if (path.equals(".protocols.metadata")) {
            return new RequestShape(
                    path,
                    type.toString(),
                    List.of(
                            of(path + ".subscription_version", Type.INT16),
                            of(path, ConsumerProtocolSubscription.SCHEMA_1)));
        }
        return new RequestShape(path, type instanceof TaggedFields ? "TAGS" : type.toString(), List.of());
    }

    private static List<RequestShape> parse(String parent, String layout) {
        return parse(parent, Arrays.asList(layout.strip().split(" ", -1)).iterator());
    }

    private static List<RequestShape> parse(String parent, Iterator<String> layout) {
        List<RequestShape> fields = new ArrayList<>();
        while (layout.hasNext()) {
            String field = layout.next();
            if (field.equals("end")) {
                break;
            }
            String type = field.substring(0, field.indexOf(':'));
            String name = field.substring(type.length() + 1);
            String path = parent + "." + name;
            if (COMPOSITES.containsKey(type)) {
                fields.addAll(parse(path, COMPOSITES.get(type)));
            } else if (type.equals("list")) {
                fields.add(new RequestShape(path, "VENDOR_ARRAY", parse(path, layout)));
            } else if (Character.isDigit(type.charAt(0))) {
                fields.add(new RequestShape(
                        path, "VENDOR_BYTES", List.of(of(ApiKeys.valueOf(name).id, Short.parseShort(type)))));
            } else {
                fields.add(new RequestShape(path, "VENDOR_" + type.toUpperCase(Locale.ROOT), List.of()));
            }
        }
        return fields;
    }

    String name() {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    /** Returns the type without the prefixes that affect only its length field. */
    String baseType() {
        return type.substring(type.lastIndexOf('_') + 1);
    }

    /** Returns this field and all fields within it. */
    Stream<RequestShape> all() {
        return Stream.concat(Stream.of(this), fields.stream().flatMap(RequestShape::all));
    }
}
