package io.braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows Getting started, each page of docs/tutorials, and the README's first example, against a live node. It saves each {@code java}
 * block, runs each {@code sh} block in bash, and compares each {@code text} block with the last standard output, where
 * {@code ...} matches any text. It saves a {@code python} block if the sentence before it names a file, and otherwise
 * runs it. Only the addresses, the launchers and the library paths differ from the page.
 */
class TutorialsTest {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\n(.*?)^```$");
    private static final Pattern CLASS_NAME = Pattern.compile("public class (\\w+)");
    private static final Pattern SCRIPT_NAME = Pattern.compile("`(\\w+\\.py)`:\\s*\\z");
    // Debian installs confluent-kafka only for its own Python.
    private static final String PYTHON = System.getenv().getOrDefault("PYTHON", "/usr/bin/python3");
    // Startup dominates these short JVMs.
    private static final String JAVA = "\"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
            + " -XX:-PrintWarnings -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

    private static TestNode node;

    @TempDir
    Path directory;

    private String tables = "off";

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        node = TestNode.start(data, "group.initial.rebalance.delay.ms", "0", "mqtt.listener", "127.0.0.1:0");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../docs/tutorials"))) {
            // That page needs a browser, so LiveTextTutorialTest runs it.
            return files.filter(page -> !page.endsWith("live-text.md")).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void commandsPrintTheDocumentedOutput(Path page) throws Exception {
        follow(Files.readString(page));
    }

    @Test
    void readmeExamplePrintsTheDocumentedOutput() throws Exception {
        String readme = Files.readString(Path.of("../README.md"));
        follow(readme.substring(readme.indexOf("```"), readme.indexOf("\n## ")));
    }

    /** The shared node stands for the page's first command. Lists are tables, because a reader types the commands. */
    @Test
    void gettingStartedPrintsTheDocumentedOutput() throws Exception {
        String page = Files.readString(Path.of("../docs/getting-started.md"));
        tables = "on";
        follow(page.replace("bin/braid start\n", "echo '" + node.node().readyLine(0) + "'\n"));
    }

    private void follow(String page) throws IOException, InterruptedException {
        // Braid's client needs a later Python than Debian's.
        String python = page.contains("from braid import") ? "python3 -B" : "\"$PYTHON\"";
        String text = page.replace("127.0.0.1:9092", node.bootstrap())
                .replace("127.0.0.1:9644", node.adminAddress())
                .replace("'127.0.0.1', 1883", "'127.0.0.1', " + node.mqttPort())
                .replace("java -cp 'lib/*:broker/target/dist/lib/*'", JAVA)
                .replace("python3 ", python + " ")
                .replace("bin/braid", JAVA + " " + Main.class.getName());
        assertThat(text).contains("```text");
        assertThat(BLOCK.matcher(text).replaceAll(""))
                .as("code outside fenced blocks would not be tested")
                .doesNotContain("\n    ", "```");

        if (page.contains("from paho")) {
            installPaho();
        }

        String output = "";
        Matcher block = BLOCK.matcher(text);
        while (block.find()) {
            String content = block.group(2);
            switch (block.group(1)) {
                case "java" -> save(content);
                case "python" -> {
                    Matcher name = SCRIPT_NAME.matcher(text).region(0, block.start());
                    if (name.find()) {
                        Files.writeString(directory.resolve(name.group(1)), content);
                    } else {
                        output = run(python + " - << 'END'\n" + content + "END");
                    }
                }
                case "sh" -> output = run(content);
                case "text" ->
                    assertThat(output.strip())
                            .matches(Pattern.quote(content.strip()).replace("...", "\\E.*\\Q"));
                default -> throw new AssertionError("mark this block as java, python, sh or text: " + block.group());
            }
        }
    }

    /** Installs the current release next to the page's programs, because Debian's has an earlier API. */
    private void installPaho() throws IOException, InterruptedException {
        String requirements = "../tests/clients/mqtt/requirements.txt";
        Process pip = new ProcessBuilder(
                        "python3", "-m", "pip", "install", "--no-compile", "-t", "" + directory, "-r", requirements)
                .redirectErrorStream(true)
                .start();
        String output = new String(pip.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(pip.waitFor()).as(output).isZero();
    }

    private void save(String source) throws IOException {
        String name =
                CLASS_NAME.matcher(source).results().findFirst().orElseThrow().group(1);
        Files.writeString(directory.resolve(name + ".java"), source);
    }

    private String run(String script) throws IOException, InterruptedException {
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        ProcessBuilder builder = new ProcessBuilder("bash", "-euo", "pipefail", "-c", script)
                .directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        // The developer's profiles and proxies must not redirect the commands.
        Map<String, String> environment = builder.environment();
        environment.keySet().retainAll(List.of("PATH"));
        environment.put("HOME", directory.toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("PYTHON", PYTHON);
        environment.put(
                "PYTHONPATH", Path.of("../clients/python/src").toAbsolutePath().toString());
        environment.put("CLASSPATH", System.getProperty("java.class.path"));
        environment.put("BRAID_TABLES", tables);
        environment.put("BRAID_BOOTSTRAP", node.bootstrap());
        Process shell = builder.start();
        try {
            String result = shell.waitFor(3, TimeUnit.MINUTES) ? "exit " + shell.exitValue() : "timeout";
            assertThat(result).as("%s%s", script, Files.readString(err)).isEqualTo("exit 0");
            return Files.readString(out);
        } finally {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly();
        }
    }
}
