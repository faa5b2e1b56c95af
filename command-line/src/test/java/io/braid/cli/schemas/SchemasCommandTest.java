package io.braid.cli.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import io.braid.broker.schema.MockRegistry;
import io.braid.cli.CommandLineRun;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class SchemasCommandTest {
    private static final String TEA = "{\"item\":\"tea\",\"count\":3}\n";
    private static final String WITH_NOTE =
            MockRegistry.ORDER.replace("]}", ",{'name':'note','type':'string','default':''}]}");

    private Path directory;
    private TestNode node;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        node = TestNode.start(directory.resolve("node"));
    }

    @AfterAll
    void stop() {
        node.close();
    }

    private CommandLineRun run(String input, String command) {
        return CommandLineRun.withInput(input, (command + " --bootstrap " + node.bootstrap()).split(" "));
    }

    private String succeed(String input, String command) {
        CommandLineRun run = run(input, command);
        assertThat(run.code()).as(run.err()).isZero();
        return run.out();
    }

    private String schemas(String command) {
        return succeed("", "schemas " + command);
    }

    private String consume(String arguments) {
        return succeed("", "consume --from-beginning --exit-at-end " + arguments);
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text.replace('\'', '"'));
    }

    @Test
    void versionsAreRegisteredComparedAndDeleted() throws IOException {
        schemas("register shop/orders " + file("v1.avsc", MockRegistry.ORDER));
        Path second = file("v2.avsc", WITH_NOTE);
        Path breaking = file("v3.avsc", WITH_NOTE.replace("'int'", "'boolean'"));

        assertThat(schemas("check shop/orders " + second)).isEqualTo("compatible\n");
        assertThat(schemas("register shop/orders " + second)).startsWith("subject=shop/orders version=2 id=");
        assertThat(run("", "schemas check shop/orders " + breaking).code()).isOne();
        assertThat(run("", "schemas register shop/orders " + breaking).err()).contains("incompatible", "count");
        assertThat(schemas("diff shop/orders"))
                .contains("\n+    \"name\": \"note\",\n")
                .doesNotContain("\n-");
        assertThat(schemas("register shop/orders " + file("shown.avsc", schemas("show shop/orders 1"))))
                .contains("version=1");
        assertThat(schemas("delete shop/orders --dry-run")).startsWith("would delete subject=shop/orders versions=1,2");
        schemas("delete shop/orders 2");
        assertThat(schemas("list --prefix shop/")).contains("version=1").hasLineCount(1);
        assertThat(schemas("list shop/orders --deleted"))
                .endsWith("deleted=true\n")
                .hasLineCount(2);
        schemas("delete shop/orders --permanent");
        assertThat(schemas("list --prefix shop/ --deleted")).isEmpty();
    }

    @Test
    void settingsAreChangedAndAmbiguousInputIsRejected() throws IOException {
        assertThat(schemas("compatibility strict --set full-transitive")).endsWith("=FULL_TRANSITIVE\n");
        assertThat(schemas("compatibility strict --reset")).isEqualTo("subject=strict compatibility=BACKWARD\n");
        assertThat(schemas("mode strict --set readonly --json")).contains("\"mode\":\"READONLY\"");

        assertThat(run("", "schemas compatibility FULL").err()).contains("pass --set");
        assertThat(run("", "schemas register a " + file("a.json", "{'type':'string'}"))
                        .err())
                .contains("pass --type");
    }

    @Test
    void jsonRoundTripsThroughEveryFormatWithReferences() throws IOException {
        roundTrip(
                "avro",
                "Order",
                MockRegistry.ORDER,
                "{'type':'record','name':'Sale','fields':[{'name':'order','type':'Order'}]}");
        roundTrip(
                "protobuf",
                "o.proto",
                "syntax='proto3'; message Order { string item = 1; int32 count = 2; }",
                "syntax='proto3'; import 'o.proto'; message Sale { Order order = 1; }");
        roundTrip(
                "json",
                "o.json",
                "{'properties':{'count':{'type':'integer'}}}",
                "{'properties':{'order':{'$ref':'o.json'}}}");
    }

    private void roundTrip(String type, String name, String order, String sale) throws IOException {
        schemas("register %s.order %s --type %1$s".formatted(type, file("order", order)));
        schemas("register %s-value %s --type %1$s --reference %s=%1$s.order:1"
                .formatted(type, file("sale", sale), name));
        String line = "{\"order\":" + TEA.strip() + "}\n";
        String produce = "produce " + type + " --value-schema latest";

        succeed(line, produce);

        assertThat(run(line.replace("3", "\"many\""), produce).err())
                .contains("line 1 has a value that does not match");
        schemas("delete " + type + "-value");
        schemas("delete " + type + ".order");
        assertThat(consume(type + " --decode")).isEqualTo(line);
        assertThat(consume(type + " --where value.order.count==3"))
                .contains("tea")
                .isNotEqualTo(line);
        assertThat(consume(type + " --where value.order.count>3")).isEmpty();
    }

    @Test
    void validatedTopicIsEncodedByDefaultAndOnlyATerminalDecodesByDefault() throws IOException {
        schemas("register telemetry " + file("t.avsc", MockRegistry.ORDER));
        schemas("register names " + file("n.avsc", "'string'"));
        succeed("", "rules set devices. value.schema.subject=telemetry");
        succeed("", "rules set devices.eu. value.schema.validation=payload");

        succeed(TEA, "produce devices.1");
        succeed(TEA, "produce devices.eu.1 --key 7 --key-schema names:1");
        succeed(consume("devices.eu.1 --json"), "produce devices.eu.2 --from-json");

        assertThat(consume("devices.1")).isEqualTo(TEA);
        assertThat(consume("devices.eu.2")).startsWith("\0");
        assertThat(run("", "schemas delete devices.1-value").err()).contains("is an alias");
        System.setProperty("braid.terminals", "1");
        try {
            assertThat(consume("devices.eu.2 --key-separator =")).isEqualTo("\"7\"=" + TEA);
            assertThat(consume("devices.eu.2 --no-decode")).contains("tea").doesNotContain("item");
        } finally {
            System.clearProperty("braid.terminals");
        }
    }

    @Test
    void blankLinesAreSkippedUnlessTheSchemaAcceptsThem() throws IOException {
        schemas("register spaced-value " + file("s.avsc", MockRegistry.ORDER));
        schemas("register words-value " + file("w.avsc", "'string'"));

        assertThat(run(TEA + "\n \t\r\n" + TEA, "produce spaced --partition 0 --value-schema latest")
                        .err())
                .contains("skipped 2 blank lines");
        succeed("\nk=" + TEA, "produce spaced --partition 0 --value-schema latest --key-separator =");
        succeed("\n", "produce words --value-schema latest");

        assertThat(consume("spaced --decode")).isEqualTo(TEA.repeat(3));
        assertThat(consume("words --decode")).isEqualTo("\"\"\n");
    }

    @Test
    void unreachableRegistryLeavesRawBytesAndOneWarning() throws IOException {
        String records = "\0\0\0\0\1first\n\0\0\0\0\1second\nplain\n";
        succeed(records, "produce undecoded --partition 0");
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

            CommandLineRun run = run(
                    "",
                    "consume undecoded -o 0 -e --decode --property schema.registry.url=http://127.0.0.1:"
                            + notListening.getLocalPort());

            assertThat(run.out()).as(run.err()).isEqualTo(records);
            assertThat(run.err())
                    .contains("raw bytes are printed", "schema.registry.")
                    .hasLineCount(1);
            assertThat(run.code()).isZero();
        }
    }

    private static void serve(MockRegistry source, String subject, int id, String schema, String... references) {
        source.respond("/subjects/" + subject + "/versions", 200, "[1]");
        source.respond(
                "/subjects/" + subject + "/versions/1",
                200,
                Json.of(Fields.of("id", id)
                        .with("guid", "00000000-0000-0000-0000-00000000" + id)
                        .with("schema", schema.replace('\'', '"'))
                        .with(
                                "references",
                                Stream.of(references)
                                        .map(name -> Map.of("name", name, "subject", name, "version", 1)))));
    }

    @Test
    void importNamesEverythingThatItOmits() throws IOException {
        schemas("register taken " + file("taken.avsc", "'long'"));
        try (MockRegistry source = new MockRegistry()) {
            source.respond("/subjects", 200, Json.of(List.of("good", "broken", "taken", "dependent", ":.eu:good")));
            serve(source, "good", 7001, "'double'");
            serve(source, "broken", 7002, "{");
            serve(source, "taken", 7003, "'float'");
            serve(source, "dependent", 7004, "'bytes'", "taken");
            source.respond(
                    "/config/good",
                    200,
                    "{\"compatibilityGroup\":\"major\",\"validateFields\":false,\"compatibilityPolicy\":\"STRICT\"}");
            source.respond("/mode", 200, "{\"mode\":\"READONLY\"}");
            String command = "schemas import " + source.url();
            assertThat(run("", command).err()).contains("HTTP 401", "--source-config");

            CommandLineRun run = run(
                    "",
                    command + " --source-config " + file("source", "basic.auth.user.info=" + MockRegistry.USER_INFO));

            assertThat(run.out()).as(run.err()).isEqualTo("subjects=4 imported=1 existing=0 omitted=5\n");
            assertThat(run.code()).isOne();
            assertThat(run.err())
                    .contains(
                            "subject broken",
                            "subject taken",
                            "subject dependent",
                            ":.eu:good",
                            "compatibilityGroup",
                            "have only settings",
                            "global mode READONLY");
            assertThat(schemas("show --id 00000000-0000-0000-0000-000000007001 --json"))
                    .contains("\"id\":7001");
            assertThat(schemas("mode taken")).contains("READWRITE");
        }
    }

    @Test
    void repeatedImportsKeepIdsVersionsDeletionsAndSettings() throws Exception {
        schemas("register z.base " + file("1.avsc", MockRegistry.ORDER));
        schemas("register z.base " + file("2.avsc", WITH_NOTE));
        schemas("delete z.base 1 --permanent");
        schemas("register a.list " + file("3.avsc", "{'type':'array','items':'Order'}")
                + " --reference Order=z.base:latest");
        schemas("compatibility z.base --set none");
        schemas("mode z.base --set readonly");
        schemas("compatibility z.planned --set full");
        schemas("register z.erased " + file("4.avsc", MockRegistry.ORDER));
        schemas("register z.erased " + file("5.avsc", WITH_NOTE));
        try (TestNode copy = TestNode.start(directory.resolve("copy"))) {
            Function<String, CommandLineRun> onCopy = command ->
                    CommandLineRun.of(("schemas " + command + " --bootstrap " + copy.bootstrap()).split(" "));
            String command = "import http://" + node.adminAddress();

            assertThat(onCopy.apply(command).err()).isEmpty();
            schemas("delete a.list");
            // An interrupted import leaves this mode.
            assertThat(onCopy.apply("mode a.list --set import --force").code()).isZero();
            assertThat(onCopy.apply(command).out()).contains("imported=0", "omitted=0");

            for (String query : List.of(
                    "list --deleted",
                    "show a.list 1 --json",
                    "compatibility z.base",
                    "compatibility z.planned",
                    "mode z.base",
                    "mode a.list")) {
                assertThat(onCopy.apply(query).out()).isEqualTo(schemas(query));
            }

            schemas("delete z.erased 1 --permanent");
            schemas("delete a.list --permanent");
            schemas("compatibility z.planned --reset");
            schemas("mode z.base --reset");
            CommandLineRun last = onCopy.apply(command);
            assertThat(last.err())
                    .contains("version 1 of subject z.erased", "subject a.list", "/config/z.planned", "/mode/z.base")
                    .hasLineCount(4);
            assertThat(last.out()).contains("omitted=1");
            assertThat(last.code()).isOne();
        }
    }

    @Test
    void diffKeepsTheLinesBetweenChanges() {
        assertThat(SchemaLines.diff(List.of("a", "b", "c", "d"), List.of("a", "x", "c", "y", "d")))
                .containsExactly(" a", "-b", "+x", " c", "+y", " d");
    }
}
