package io.braid.broker.schema.remote;

import static io.braid.broker.schema.MockRegistry.ORDER;
import static io.braid.broker.schema.MockRegistry.encode;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.Int32Value;
import com.google.protobuf.ListValue;
import com.google.protobuf.StructProto;
import com.google.protobuf.Value;
import io.braid.broker.schema.Decoded;
import io.braid.broker.schema.Encoded;
import io.braid.broker.schema.MockRegistry;
import io.braid.broker.schema.SchemaDecoder;
import io.braid.broker.schema.SchemaFormat;
import io.braid.broker.schema.SchemaId;
import io.braid.broker.schema.SchemaLimits;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class SchemaRegistryTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String TEA = "0674656106";

    private final AtomicLong nowNs = new AtomicLong();
    private MockRegistry mock;
    private SchemaRegistry registry;

    @BeforeEach
    void start() throws IOException {
        mock = new MockRegistry();
        mock.register(1, "AVRO", ORDER);
        connect(MockRegistry.USER_INFO, TIMEOUT, mock.url() + "/");
    }

    @AfterEach
    void stop() {
        mock.close();
    }

    private void connect(String userInfo, Duration timeout, String... urls) {
        registry = new SchemaRegistry(
                NodeRuntime.SYSTEM,
                new HttpTransport(
                        NodeRuntime.SYSTEM,
                        new RegistryConfig(Stream.of(urls).map(URI::create).toList(), userInfo, timeout)),
                nowNs::get);
    }

    /** Returns the JSON with single quotes, or the error after an exclamation mark. */
    private String decode(byte[] value, byte[] header) {
        Encoded data = Encoded.of(ByteBuffer.wrap(value), header).orElseThrow();
        registry.load(data.schema()).join();
        Decoded decoded = registry.decode(data);
        return decoded.json()
                .map(json -> json.replace('"', '\''))
                .orElseGet(() -> "!" + decoded.error().orElseThrow());
    }

    private String decode(byte[] value) {
        return decode(value, null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "00000001", "7b2261223a317d", "000000000000002a", "00ffffffff00"})
    void dataWithoutASchemaIdIsNotDecoded(String hex) {
        assertThat(Encoded.of(ByteBuffer.wrap(HexFormat.of().parseHex(hex)), null))
                .isEmpty();
    }

    @Test
    void subjectsAreBounded() {
        SchemaCache cache = new SchemaCache();
        var half = new SchemaCache.Subjects(
                List.of("s".repeat(SchemaLimits.MAX_CACHE_BYTES / 2)), new SchemaCache.Failure("denied", 0));
        cache.add(new SchemaId(1, Optional.empty()), half);
        cache.add(new SchemaId(2, Optional.empty()), half);

        assertThat(cache.subjects(new SchemaId(1, Optional.empty()))).isEmpty();
        assertThat(cache.subjects(new SchemaId(2, Optional.empty()))).isPresent();
    }

    @Test
    void restrictedUserDecodesOnceTheSchemaHasAReadableSubject() throws IOException {
        SchemaId guid = new SchemaId(0, Optional.of(new UUID(1, 2)));
        mock.respond(guid.path() + "/ids", 200, "[{\"context\":\".other\",\"id\":2},{\"context\":\".\",\"id\":1}]");
        mock.respond("/schemas/ids/1/subjects", 200, "[\"theirs\"]");
        AtomicLong revocations = new AtomicLong();
        SchemaDecoder user = new RestrictedDecoder(
                registry, subjects -> subjects.contains("mine") && revocations.get() == 0, revocations::get);
        Encoded data = Encoded.of(ByteBuffer.wrap(encode(1, TEA)), null).orElseThrow();
        user.load(data.schema()).join();
        user.load(guid).join();
        assertThat(registry.subjects(guid).orElseThrow().names()).containsExactly("theirs");
        assertThat(user.decode(data).json()).isEmpty();
        assertThat(user.needsLoading(data.schema())).isFalse();

        mock.respond("/schemas/ids/1/subjects", 200, "[\"theirs\",\"mine\"]");
        nowNs.addAndGet(TIMEOUT.toNanos());
        assertThat(user.needsLoading(data.schema())).isTrue();
        user.load(data.schema()).join();

        assertThat(user.decode(data).json()).isPresent();
        revocations.incrementAndGet();
        assertThat(user.decode(data).json()).isEmpty();
    }

    // ---- Avro

    @Test
    void avroWithNestedReferencesMatchesAvrosOwnEncoder() throws IOException {
        String size = "{'type':'enum','name':'Size','namespace':'shop','symbols':['S','L']}";
        String line = "{'type':'record','name':'Line','namespace':'shop','fields':[{'name':'size','type':'Size'}]}";
        String cart = """
                {'type':'record','name':'Cart','fields':[{'name':'lines','type':{'type':'array','items':'shop.Line'}},
                 {'name':'usual','type':['null','shop.Size']},{'name':'next','type':['null','Cart']},
                 {'name':'tags','type':{'type':'map','values':'double'}},{'name':'id','type':'long'},
                 {'name':'paid','type':'boolean'},{'name':'photo','type':'bytes'}]}""";
        mock.serve("/subjects/shop.Size/versions/1", "AVRO", size);
        mock.serve("/subjects/shop.Line/versions/1", "AVRO", line, "shop.Size");
        mock.register(2, "AVRO", cart, "shop.Line", "shop.Size");
        Schema.Parser parser = new Schema.Parser();
        List<Schema> types = Stream.of(size, line, cart)
                .map(text -> parser.parse(text.replace('\'', '"')))
                .toList();
        Object large = new GenericData.EnumSymbol(types.get(0), "L");
        Object one = new GenericRecordBuilder(types.get(1)).set("size", large).build();
        ByteArrayOutputStream payload = new ByteArrayOutputStream();
        BinaryEncoder encoder = EncoderFactory.get().blockingBinaryEncoder(payload, null);
        new GenericDatumWriter<>(types.get(2))
                .write(
                        new GenericRecordBuilder(types.get(2))
                                .set("lines", List.of(one, one))
                                .set("usual", large)
                                .set("next", null)
                                .set("tags", Map.of("\u00e4", 0.5))
                                .set("id", Long.MAX_VALUE)
                                .set("paid", true)
                                .set("photo", ByteBuffer.wrap(new byte[] {-1}))
                                .build(),
                        encoder);
        encoder.flush();

        assertThat(decode(encode(2, payload.toByteArray())))
                .isEqualTo("{'lines':[{'size':'L'},{'size':'L'}],'usual':'L','next':null,'tags':{'\u00e4':0.5},"
                        + "'id':9223372036854775807,'paid':true,'photo':'/w=='}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'string'                                                      | 06746561   | 'tea'
            'bytes'                                                       | ff         | '/w=='
            'float'                                                       | 0000c07f   | 'NaN'
            {'type':'int','logicalType':'date'}                           | 02         | '1970-01-02'
            {'type':'int','logicalType':'time-millis'}                    | d00f       | '00:00:01'
            {'type':'long','logicalType':'time-micros'}                   | d00f       | '00:00:00.001'
            {'type':'long','logicalType':'timestamp-millis'}              | 01         | '1969-12-31T23:59:59.999Z'
            {'type':'long','logicalType':'local-timestamp-micros'}        | d00f       | '1970-01-01T00:00:00.001'
            [{'type':'bytes','logicalType':'decimal','precision':5,'scale':2}] | 000404e2 | 12.50
            'string'                                                      | feffffff0f | !the payload ends too early
            'int'                                                         | 0202       | !the payload is longer
            ['null','int']                                                | 04         | !the payload selects a union
            {'type':'array','items':'null'}                               | 80897a00   | !the decoded data would exceed
            {'type':'record','name':'R','fields':[{'name':'r','type':'R'}]} | 00       | !the data is nested more than
            {'type':'record'}                                             | 00         | !cannot parse the schema
            """)
    void avroValueIsReadableOrExplained(String schema, String hex, String expected) throws IOException {
        mock.register(2, "AVRO", schema);

        assertThat(decode(encode(2, hex))).startsWith(expected);
    }

    // ---- Protobuf

    @Test
    void protobufSelectsItsMessageTypeAndResolvesImports() throws IOException {
        mock.serve(
                "/subjects/shop%2Fsize.proto/versions/1",
                "PROTOBUF",
                "package shop; enum Size { S = 0; L = 1; }"
                        + " message Box { required int32 width = 1 [default = 4]; }");
        mock.register(2, "PROTOBUF", """
                syntax = 'proto3';
                package shop.orders;
                import 'shop/size.proto';
                import 'confluent/meta.proto';
                import 'google/protobuf/timestamp.proto';
                enum Unused { NONE = 0; }
                message First { string item_name = 1 [(confluent.field_meta) = { doc: 'a' }]; int32 count = 2; }
                message Outer {
                  message Empty {}
                  message Inner {
                    map<string, First> byName = 1;
                    oneof choice { sint64 number = 2; shop.Box box = 3; }
                    optional int32 zero = 4;
                    optional int32 absent = 5;
                    repeated int32 packed = 6;
                    google.protobuf.Timestamp at = 7;
                    google.type.Date day = 8;
                  }
                  message TagsEntry { option map_entry = true; string key = 1; Choice value = 2; }
                  enum Choice { NO = 0; YES = 1; }
                  repeated TagsEntry tags = 1;
                }""", "shop/size.proto");

        assertThat(decode(encode(2, "00 0a033c613e"))).isEqualTo("{'item_name':'<a>','count':0}");
        assertThat(decode(encode(2, "0202 0a050a01611001"))).isEqualTo("{'tags':{'a':'YES'}}");
        assertThat(decode(encode(2, "040202 0a070a016b12021003 1a020807 2000 32020102 3a020801 42021002")))
                .isEqualTo("{'byName':{'k':{'item_name':'','count':3}},'box':{'width':7},'zero':0,'packed':[1,2],"
                        + "'at':'1970-01-01T00:00:01Z','day':{'year':0,'month':2,'day':0}}");
        assertThat(decode(encode(2, "0208"))).isEqualTo("!the record selects a message type that the schema lacks");
        assertThat(decode(encode(2, "00 0a7f"))).startsWith("!");
    }

    @Test
    void protobufUnpacksAnyAndAcceptsDescriptors() throws IOException {
        mock.register(2, "PROTOBUF", "syntax = 'proto3'; message M { google.protobuf.Any any = 1; }");
        mock.register(
                3,
                "PROTOBUF",
                Base64.getEncoder()
                        .encodeToString(StructProto.getDescriptor().toProto().toByteArray()));
        byte[] any = Any.pack(Int32Value.of(7)).toByteArray();
        byte[] list = ListValue.newBuilder()
                .addValues(Value.newBuilder().setBoolValue(true))
                .build()
                .toByteArray();

        assertThat(decode(encode(
                        2,
                        "000a" + HexFormat.of().toHexDigits((byte) any.length)
                                + HexFormat.of().formatHex(any))))
                .isEqualTo("{'any':{'@type':'type.googleapis.com/google.protobuf.Int32Value','value':7}}");
        assertThat(decode(encode(3, "0204" + HexFormat.of().formatHex(list)))).isEqualTo("[true]");
    }

    @Test
    void schemaMayBeNamedByAGuidInAHeader() throws IOException {
        UUID guid = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");
        mock.serve(
                "/schemas/guids/" + guid,
                "PROTOBUF",
                "syntax = 'proto3'; message A { int32 a = 1; } message B { int32 b = 1; }");
        String prefix = "01" + guid.toString().replace("-", "");
        byte[] payload = {8, 5};

        assertThat(decode(payload, HexFormat.of().parseHex(prefix))).isEqualTo("{'a':5}");
        assertThat(decode(payload, HexFormat.of().parseHex(prefix + "0202"))).isEqualTo("{'b':5}");
    }

    // ---- JSON Schema

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            { 'a' : [0.10000000000000000000001, null] } | {'a':[0.10000000000000000000001,null]}
            'text'  | 'text'
            {'a':   | !the payload is not valid JSON at line 1, column 6: Unexpected end-of-input within/between Object entries
            {'a b':[1.0,'c d']} | {'a b':[1.0,'c d']}
            [1][2]  | !the payload has more than one JSON value
            1 2     | !the payload has more than one JSON value
            """)
    void jsonIsCompactedWithoutLosingDigits(String json, String expected) throws IOException {
        mock.register(2, "JSON", "{'$ref':'other'}", "other");

        assertThat(decode(encode(2, json.replace('\'', '"').getBytes(StandardCharsets.UTF_8))))
                .isEqualTo(expected);
    }

    // ---- the registry

    @Test
    void schemasAreFetchedOnceAndFailuresAreRetriedLater() throws IOException {
        assertThat(decode(encode(2, TEA))).isEqualTo("!the schema registry does not have schema 2");
        mock.register(2, "AVRO", ORDER);
        assertThat(decode(encode(2, TEA))).startsWith("!");

        for (int i = 0; i < 2; i++) {
            nowNs.addAndGet(TimeUnit.MINUTES.toNanos(1));
            assertThat(decode(encode(2, TEA))).isEqualTo("{'item':'tea','count':3}");
        }
        assertThat(mock.requests()).containsExactly("/schemas/ids/2", "/schemas/ids/2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            302 | moved  | set schema.registry.url to the target of the redirect
            500 | broken | responded with HTTP 500 for schema 2
            200 | <html> | holds no schema
            200 | []     | holds no schema
            200 | {"schema":"","schemaType":"XML"} | its type is not AVRO, PROTOBUF or JSON
            """)
    void unusableResponseIsExplained(int status, String body, String reason) {
        mock.respond("/schemas/ids/2", status, body);

        assertThat(decode(encode(2, TEA))).contains(reason);
        assertThat(mock.requests()).containsExactly("/schemas/ids/2");
    }

    @Test
    void missingAndCyclicReferencesAreExplained() throws IOException {
        mock.register(2, "AVRO", "'A'", "missing");
        mock.serve("/subjects/A/versions/1", "AVRO", "'A'", "A");
        mock.register(3, "AVRO", "'A'", "A");

        assertThat(decode(encode(2, TEA))).endsWith("does not have version 1 of the referenced subject missing");
        assertThat(decode(encode(3, TEA))).startsWith("!cannot parse the schema");
    }

    @Test
    void wrongPasswordIsReportedWithoutThePassword() {
        connect("reader:guess", TIMEOUT, mock.url());

        assertThat(decode(encode(1, TEA)))
                .contains("HTTP 401", "basic.auth.user.info")
                .doesNotContain("guess");
    }

    @Test
    void nextInstanceIsUsedWhenOneFails() throws IOException {
        mock.respond("/failing/schemas/ids/1", 503, "starting");
        mock.register(2, "AVRO", ORDER);
        connect(MockRegistry.USER_INFO, TIMEOUT, mock.url() + "/failing", mock.url());

        assertThat(decode(encode(1, TEA))).isEqualTo("{'item':'tea','count':3}");
        assertThat(decode(encode(2, TEA))).isEqualTo("{'item':'tea','count':3}");
        assertThat(mock.requests()).containsExactly("/failing/schemas/ids/1", "/schemas/ids/1", "/schemas/ids/2");
    }

    @Test
    void silentRegistryCostsOneTimeoutForAllSchemas() {
        var unused = mock.hold();
        connect(MockRegistry.USER_INFO, Duration.ofMillis(100), mock.url());

        assertThat(decode(encode(1, TEA))).contains("did not respond within 100 ms");
        assertThat(decode(encode(2, TEA))).contains("did not respond within 100 ms");
        assertThat(mock.requests()).doesNotContain("/schemas/ids/2");
    }

    @Test
    void waitingLookupsAreBounded() {
        var unused = mock.hold();
        List<Boolean> done = IntStream.rangeClosed(1, SchemaLimits.MAX_LOOKUPS + 1)
                .mapToObj(
                        id -> registry.load(new SchemaId(id, Optional.empty())).isDone())
                .toList();

        assertThat(done.get(SchemaLimits.MAX_LOOKUPS)).isTrue();
        assertThat(done.get(SchemaLimits.MAX_LOOKUPS - 1)).isFalse();
    }

    @Test
    void failuresAreBoundedAndNeverEvictSchemas() throws IOException {
        SchemaCache cache = new SchemaCache();
        SchemaId known = new SchemaId(1, Optional.empty());
        cache.add(known, new SchemaCache.Schema(SchemaFormat.JSON.parse("{}", Map.of()), 1));

        IntStream.rangeClosed(2, SchemaLimits.MAX_CACHE_ENTRIES + 2)
                .forEach(id -> cache.add(new SchemaId(id, Optional.empty()), new SchemaCache.Failure("missing", 0)));

        assertThat(cache.schema(known)).isPresent();
        assertThat(cache.failure(new SchemaId(2, Optional.empty()))).isEmpty();
        assertThat(cache.failure(new SchemaId(3, Optional.empty()))).isPresent();
    }
}
