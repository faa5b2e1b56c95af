package io.braid.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
@Tag("integration")
class JsonSchemaTest {
    private static String json(String text) {
        return text.replace("CLOSED", "'additionalProperties':false")
                .replace("INT", "{'type':'integer'}")
                .replace("DRAFT4", "'$schema':'http://json-schema.org/draft-04/schema#'")
                .replace("DRAFT2020", "'$schema':'https://json-schema.org/draft/2020-12/schema'")
                .replace('\'', '"');
    }

    private static ParsedSchema parse(String text) throws SchemaException {
        return SchemaFormat.JSON.parse(json(text), Map.of());
    }

    private static String validate(ParsedSchema schema, String payload) {
        try {
            schema.validate(ByteBuffer.wrap(json(payload).getBytes(UTF_8)));
            return "ok";
        } catch (SchemaException e) {
            return e.getMessage();
        }
    }

    private static String repeat(int count, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(","));
    }

    @ParameterizedTest
    @CsvSource({"tea", "''"})
    void onlyASchemaForStringsAcceptsTextWithoutQuotes(String text) throws IOException {
        SchemaEncoder strings = new SchemaEncoder(1, parse("{'type':'string'}"), Optional.empty());
        SchemaEncoder untyped = new SchemaEncoder(1, parse("{'required':['a']}"), Optional.empty());

        assertThat(strings.encode(text.getBytes(UTF_8))).asString(UTF_8).endsWith('"' + text + '"');
        assertThatThrownBy(() -> untyped.encode(text.getBytes(UTF_8))).isInstanceOf(SchemaException.class);
    }

    @Test
    void textAndPayloadsAreCompactedWithoutLosingDigits() throws IOException {
        ParsedSchema schema = parse("{ 'type': 'number', 'maximum': 1.10 }");

        assertThat(schema.text(false)).isEqualTo(json("{'type':'number','maximum':1.10}"));
        assertThat(schema.text(true)).isEqualTo(json("{'maximum':1.10,'type':'number'}"));
        assertThat(schema.encode(" 0.10 ", Optional.empty())).asString(UTF_8).isEqualTo("0.10");
        assertThatThrownBy(() -> schema.encode("2", Optional.empty())).hasMessageContaining("maximum");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'properties':{'a':{'items':INT}}}          | {'a':[1,'2']} | field a[1]: string found, integer expected
            {'required':['a']}                          | {}            | required property 'a' not found
            {'oneOf':[{'type':'null'},{'items':INT}]}   | [true]        | field [0]: boolean found
            {'oneOf':[{'type':'null'},{},INT]}          | 1             | must be valid to one and only one
            {'propertyNames':{'maxLength':1}}           | {'a':1,'bc':2} | property 'bc' name is not valid
            {DRAFT2020,'allOf':[{'properties':{'a':INT}}],'unevaluatedProperties':false} | {'a':1,'b':1} | property 'b'
            {'pattern':'\\\\u0062'}                     | 'abc'         | ok
            {'pattern':'^(a+)+$'}                       | 'aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!' | does not match
            {'patternProperties':{'^(?!x-)':INT},CLOSED} | {'a':1,'x-a':1} | property 'x-a'
            {'format':'email','$id':'x','$schema':'y'}  | 'a'           | ok
            {'items':{'$ref':'#/items'}}                | [1]           | the check nests more than
            {'multipleOf':3}                            | 1e999999999   | the exponent
            true                                        | {'a':1,'a':2} | the payload is not valid JSON
            true                                        | 1 2           | the payload has more than one
            """)
    void validationNamesTheFieldAndTheCause(String schema, String payload, String expected) throws IOException {
        assertThat(validate(parse(schema), payload)).startsWith(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'type':'text'}                       | field type:
            {'minLength':-1}                      | field minLength:
            {'$ref':'#/definitions/missing'}      | cannot be resolved
            {'allOf':[{'$ref':'#'}]}              | leads back to itself
            {'pattern':'(a)\\\\1'}                | use RE2 syntax
            {'pattern':'((a{999}){999}){999}'}    | is not supported
            {'type':                              | not valid JSON at line 1
            """)
    void invalidSchemaIsRejectedButStillDecodes(String text, String reason) throws IOException {
        assertThatThrownBy(() -> parse(text)).hasMessageContaining(reason);
        assertThat(SchemaFormat.JSON
                        .parseStored(json(text), Map.of())
                        .decode(new Encoded(new SchemaId(1, Optional.empty()), Optional.empty(), UTF_8.encode("1"))))
                .isEqualTo("1");
    }

    @ParameterizedTest
    @CsvSource({"01, 01", "00, 00", "10, 10", "4294967297, 4294967297", "a+b c, a+b%20c", "a/01, a~101"})
    void pointerSelectsTheExactName(String name, String segment) throws IOException {
        String properties = "'properties':{'0':{},'1':{},'" + name + "':{'allOf':[INT]}}";
        for (String file : List.of("", "other.json")) {
            String items =
                    "[{'$ref':'@#/properties/1'},{'$ref':'@#/properties/%s'},{'$ref':'@#/properties/%<s/allOf/0'}]"
                            .formatted(segment)
                            .replace("@", file);
            ParsedSchema schema = SchemaFormat.JSON.parse(
                    json("{" + properties + ",'items':" + items + "}"),
                    Map.of("other.json", json("{" + properties + "}")));

            assertThat(validate(schema, "['a',1,1]")).isEqualTo("ok");
            assertThat(validate(schema, "[1,'a']")).startsWith("field [1]");
            assertThat(validate(schema, "[1,1,'a']")).startsWith("field [2]");
        }
    }

    @Test
    void refNeverLoadsAUrlOrAFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("schema.json"), "{}");
        try (MockRegistry server = new MockRegistry()) {
            for (String location : List.of(server.url() + "/a", file.toUri().toString(), "classpath:draft-07/schema")) {
                assertThatThrownBy(() -> parse("{'items':{'$ref':'" + location + "'}}"))
                        .hasMessageContaining("not among the references");
                assertThat(validate(parse("{'$schema':'" + location + "'}"), "1"))
                        .isEqualTo("ok");
            }
            assertThat(server.requests()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"order, a.json", "shop://x/y/order, ../a.yaml", "urn:shop:order, a", "order, shop://x/a.json"})
    void referencesAreValidatedAndCompared(String id, String name) throws IOException {
        String text = json("{'$id':'" + id + "','items':{'$ref':'" + name + "#/definitions/n'}}");
        ParsedSchema integers = SchemaFormat.JSON.parse(text, Map.of(name, json("{'definitions':{'n':INT}}")));
        ParsedSchema anything = SchemaFormat.JSON.parse(text, Map.of(name, json("{'definitions':{'n':{}}}")));

        assertThat(validate(integers, "[1,0.5]")).startsWith("field [1]");
        assertThat(anything.incompatibilities(integers)).isEmpty();
        assertThat(integers.incompatibilities(anything)).isNotEmpty();
    }

    @Test
    void expensiveSchemasAndPayloadsExhaustTheirBudget() throws IOException {
        ParsedSchema doubling = parse("{'items':{'$ref':'#/definitions/d0'},'definitions':{'d60':INT,"
                + repeat(
                        60,
                        i -> String.format(
                                Locale.ROOT,
                                "'d%d':{'anyOf':[{'$ref':'#/definitions/d%d'},{'$ref':'#/definitions/d%<d'}]}",
                                i,
                                i + 1))
                + "}}");
        String collisions = repeat(20_000, i -> "[" + i + "," + -31 * i + "]");

        assertThat(validate(doubling, "[true]")).contains("steps");
        assertThat(parse("{'items':INT}").incompatibilities(doubling))
                .singleElement()
                .asString()
                .contains("steps");
        assertThat(validate(parse("{'uniqueItems':true}"), "[" + collisions + "]"))
                .contains("steps");
        assertThat(validate(parse("{'pattern':'.{999}x'}"), "'" + "a".repeat(100_000) + "'"))
                .contains("steps");
    }

    @Test
    void largeOrdinaryPayloadsFitTheBudget() throws IOException {
        String events = repeat(100, i -> "{'properties':{'kind':{'const':" + i + "},'value':INT},'required':['kind']}");
        ParsedSchema union = parse("{'items':{'oneOf':[" + events + "]}}");

        assertThat(validate(union, "[" + repeat(1000, i -> "{'kind':99,'value':1}") + "]"))
                .isEqualTo("ok");
        assertThat(union.incompatibilities(union)).isEmpty();
        assertThat(validate(
                        parse("{'items':{'pattern':'^.{0,999}$'}}"),
                        "[" + repeat(100, i -> "'" + "a".repeat(999) + "'") + "]"))
                .isEqualTo("ok");
    }

    @Test
    void payloadMustBeUtf8() {
        assertThatThrownBy(() -> parse("true").validate(ByteBuffer.wrap(new byte[] {'"', -1, '"'})))
                .hasMessageContaining("UTF-8");
    }

    /** The wider schema reads the narrower one. The reverse fails with the reason, if there is one. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'type':'number'}                       | INT                              | allows the type number
            {'type':['null','integer']}             | {'oneOf':[{'type':'null'},INT]}  |
            {'enum':['a','b']}                      | {'const':'a'}                    | allows "b"
            {}                                      | {'properties':{'a':INT}}         | field a: the reader restricts this field
            {'properties':{'a':INT},CLOSED}         | {CLOSED}                         | field a: the writer allows a value here
            {}                                      | {CLOSED}                         | additional properties
            {}                                      | {'required':['a']}               | field a: the reader requires
            {} | {'required':['a'],'properties':{'a':{'default':1}}}                   |
            {'patternProperties':{'^a':INT},CLOSED} | {'properties':{'ab':INT},CLOSED} | additional properties
            {'minimum':1}                           | {DRAFT4,'minimum':1,'exclusiveMinimum':true} | "minimum": 1
            {'multipleOf':0.1}                      | {'multipleOf':0.3}               | "multipleOf": 0.3
            {'maxLength':3}                         | {'maxLength':2}                  | "maxLength": 2
            {'items':[INT],'additionalItems':false} | {DRAFT2020,'prefixItems':[INT],'items':false} |
            {'items':{'$ref':'#'},'maxItems':2}     | {'items':{'$ref':'#'},'maxItems':1} | maxItems
            {'$ref':'#/$defs/a','$defs':{'a':INT},'minimum':1} | INT                   |
            {'allOf':[INT,{'minimum':1}]}           | {'allOf':[{'minimum':2},INT]}    | minimum
            {'anyOf':[{'minimum':1}],'oneOf':[INT]} | {'type':'integer','minimum':1}   |
            {'not':INT}                             | {'not':{'type':'number'}}        | "not"
            {'if':INT,'then':{'minimum':1}}         | {'if':INT,'then':{'minimum':1,'title':'a'}} |
            {DRAFT2020,'properties':{'a':INT},'unevaluatedProperties':false} | {CLOSED} | field a
            """)
    void readerMustAcceptEveryValueOfTheWriter(String wider, String narrower, String reason) throws IOException {
        assertThat(parse(wider).incompatibilities(parse(narrower))).isEmpty();
        assertThat(parse(narrower).incompatibilities(parse(wider)))
                .hasSize(reason == null ? 0 : 1)
                .allSatisfy(found -> assertThat(found).contains(reason));
    }

    /** Omits the two lenient rules, oneOf and defaults. */
    @Test
    void compatibleReaderNeverRejectsAValueOfTheWriter() throws IOException {
        List<String> values = new ArrayList<>();
        for (String shape : "@ [@] [1,@] {'a':@} {'b':@} {'ab':@} {'a':1,'b':@}".split(" ", -1)) {
            for (String value : "null true 0 1 2 1.5 '' 'a' 'bb' [] [1] {} {'a':1}".split(" ", -1)) {
                values.add(shape.replace("@", value));
            }
        }
        Random random = new Random(1);
        List<ParsedSchema> schemas = new ArrayList<>();
        List<BitSet> accepted = new ArrayList<>();
        for (int i = 0; i < Integer.getInteger("braid.schema.samples", 250); i++) {
            String text = "{DRAFT2020," + randomKeywords(random, 2) + "}";
            ParsedSchema schema = parse(text);
            assertThat(schema.incompatibilities(parse(text))).as(text).isEmpty();
            BitSet valid = new BitSet();
            IntStream.range(0, values.size())
                    .filter(v -> validate(schema, values.get(v)).equals("ok"))
                    .forEach(valid::set);
            schemas.add(schema);
            accepted.add(valid);
        }

        for (int reader = 0; reader < schemas.size(); reader++) {
            for (int writer = 0; writer < schemas.size(); writer++) {
                if (schemas.get(reader).incompatibilities(schemas.get(writer)).isEmpty()) {
                    BitSet readable = accepted.get(reader);
                    assertThat(accepted.get(writer).stream()
                                    .filter(v -> !readable.get(v))
                                    .mapToObj(values::get))
                            .as(
                                    "%s reads %s",
                                    schemas.get(reader).text(false),
                                    schemas.get(writer).text(false))
                            .isEmpty();
                }
            }
        }
    }

    private static String randomKeywords(Random random, int depth) {
        String[] choices = """
                'type':'object' 'type':'integer' 'type':['string','number'] 'type':'array' 'enum':[1,'a',null] 'const':1
                'minimum':1 'exclusiveMinimum':1 'maximum':1 'multipleOf':2 'minLength':1 'pattern':'a' 'maxItems':1
                'uniqueItems':true 'required':['a'] 'minProperties':2 'dependentRequired':{'a':['b']} CLOSED
                'properties':{'a':@} 'properties':{'a':@,'b':@} 'patternProperties':{'a':@} 'patternProperties':{'b':@}
                'additionalProperties':@ 'unevaluatedProperties':@ 'propertyNames':@ 'items':@ 'prefixItems':[@] 'contains':@
                'unevaluatedItems':@ 'allOf':[@,@] 'anyOf':[@,@] 'not':@ 'if':@,'then':@ 'items':{'$ref':'#'}""".split("\\s", -1);
        StringBuilder text =
                new StringBuilder(repeat(1 + random.nextInt(2), i -> choices[random.nextInt(choices.length)]));
        for (int at = text.indexOf("@"); at >= 0; at = text.indexOf("@")) {
            text.replace(
                    at,
                    at + 1,
                    depth == 0 || random.nextBoolean()
                            ? List.of("true", "false", "INT").get(random.nextInt(3))
                            : "{" + randomKeywords(random, depth - 1) + "}");
        }
        return text.toString();
    }
}
