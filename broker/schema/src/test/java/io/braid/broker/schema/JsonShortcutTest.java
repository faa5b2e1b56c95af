package io.braid.broker.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonShortcutTest {
    private static final String NUMBERS = "0|1|1.0|-1|1.5|1e2|9007199254740992|9007199254740993|1.000000000000000001";
    private static final String TYPES = "'string'|'integer'|'number'|'boolean'|'object'|'array'|'null'";

    private final Random random = new Random(1);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://json-schema.org/draft-04/schema#",
                "http://json-schema.org/draft-07/schema#",
                "https://json-schema.org/draft/2020-12/schema"
            })
    void acceptsMostValidValuesAndNoInvalidOne(String draft) throws Exception {
        int valid = 0;
        int accepted = 0;
        for (int i = 0; i < 1000; i++) {
            String text = ("{'$schema':'" + draft + "'," + schema(2).substring(1)).replace('\'', '"');
            CompiledJsonSchema schema = new CompiledJsonSchema(text, Map.of());
            for (int j = 0; j < 30; j++) {
                JsonNode value = JsonTrees.payload(value(2).replace('\'', '"'));
                boolean shortcut =
                        JsonShortcut.of(schema.root().getSchemaNode()).test(value);
                if (JsonEvaluation.accepts(schema.root(), value, WorkBudget.forBytes(1000))) {
                    valid++;
                    accepted += shortcut ? 1 : 0;
                } else {
                    assertThat(shortcut).as("%s accepts %s", text, value).isFalse();
                }
            }
        }
        assertThat(valid).isBetween(5000, 25_000);
        assertThat(accepted).isGreaterThan(valid / 2);
    }

    private String schema(int depth) {
        StringJoiner keywords = new StringJoiner(",", "{", "}");
        for (int left = 1 + random.nextInt(2); left > 0; left--) {
            keywords.add(
                    switch (random.nextInt(depth == 0 ? 6 : 10)) {
                        case 0 -> "'type':" + oneOf(TYPES);
                        case 1 -> "'type':[" + oneOf(TYPES) + "," + oneOf(TYPES) + "]";
                        case 2 -> "'required':" + oneOf("['a']|['a','b']");
                        case 3 -> "'enum':['a',1,null]";
                        case 4 -> oneOf("'minimum':|'maximum':") + oneOf(NUMBERS);
                        case 5 -> oneOf("'maxLength':0|'format':'date'|'not':{}|'additionalProperties':false");
                        case 6 -> "'items':" + schema(depth - 1);
                        case 7 -> "'additionalProperties':" + schema(depth - 1);
                        default -> "'properties':{'a':" + schema(depth - 1) + "}";
                    });
        }
        return keywords.toString();
    }

    private String value(int depth) {
        return switch (random.nextInt(depth == 0 ? 2 : 5)) {
            case 0 -> oneOf(NUMBERS);
            case 1 -> oneOf("'a'|'1'|'null'|true|null|{}|[]");
            case 2 -> "[" + value(depth - 1) + "," + value(depth - 1) + "]";
            case 3 -> "{" + oneOf("'a':|'b':") + value(depth - 1) + "}";
            default -> "{'a':" + value(depth - 1) + ",'b':" + value(depth - 1) + "}";
        };
    }

    private String oneOf(String alternatives) {
        String[] all = alternatives.split("\\|", -1);
        return all[random.nextInt(all.length)];
    }
}
