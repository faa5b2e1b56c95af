package io.braid.broker.node.schema;

import static io.braid.broker.node.Limit.Kind.INPUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.Limit;
import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.schema.SchemaLimits;
import java.nio.file.Path;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Registers schemas that are expensive to parse or compare on a node with a small heap. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class SchemaLimitsTest {
    private NodeProcess node;
    private TestHttpClient http;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        node = NodeProcess.startWithHeap("256m", data.resolve("node"));
        http = new TestHttpClient(node.adminAddress());
    }

    @AfterAll
    void stop() throws InterruptedException {
        node.kill();
    }

    private void register(String format, String schema, int status, String response) throws Exception {
        Reply reply = http.post(
                "/subjects/s/versions",
                "{'schemaType':'" + format + "','schema':'" + schema.replace("'", "\\'") + "'}");
        assertThat(reply.text()).contains(response);
        assertThat(reply.status()).isEqualTo(status);
    }

    private static String repeat(int count, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(","));
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Nesting of an Avro or JSON schema",
            value = SchemaLimits.MAX_SCHEMA_DEPTH,
            unit = "levels",
            error = "HTTP 422")
    @Limit(
            kind = INPUT,
            of = "Tokens of an Avro or JSON schema",
            value = SchemaLimits.MAX_JSON_TOKENS,
            error = "HTTP 422")
    @Limit(
            kind = INPUT,
            of = "Work to parse an Avro schema",
            value = SchemaLimits.MAX_AVRO_PARSING_STEPS,
            unit = "steps",
            error = "HTTP 422")
    @Limit(
            kind = INPUT,
            of = "Work to compile a JSON Schema",
            value = SchemaLimits.MAX_COMPILATION_STEPS,
            unit = "steps",
            error = "HTTP 422")
    void parsingIsBounded() throws Exception {
        register("AVRO", "[".repeat(10_000), 422, "(" + SchemaLimits.MAX_SCHEMA_DEPTH + ")");
        register("JSON", "{'allOf':[" + repeat(SchemaLimits.MAX_JSON_TOKENS / 2, i -> "{}") + "]}", 422, "Token count");
        register(
                "AVRO",
                "[" + repeat(5000, i -> "{'type':'record','name':'R" + i + "','fields':[]}") + "]",
                422,
                "too complex");
        register(
                "JSON",
                "{'allOf':[" + repeat(10_000, i -> "{'pattern':'a{999}" + i + "'}") + "]}",
                422,
                SchemaLimits.MAX_COMPILATION_STEPS + " steps");
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Work to compare two schemas",
            value = SchemaLimits.MAX_COMPARISON_STEPS,
            unit = "steps",
            error = "HTTP 409")
    void comparisonIsBounded() throws Exception {
        register("JSON", "{'anyOf':[" + repeat(2000, i -> "{'required':['f" + i + "']}") + "]}", 200, "id");
        register(
                "JSON",
                "{'anyOf':[" + repeat(2001, i -> "{'required':['f" + i + "']}") + "]}",
                409,
                SchemaLimits.MAX_COMPARISON_STEPS + " steps");
    }
}
