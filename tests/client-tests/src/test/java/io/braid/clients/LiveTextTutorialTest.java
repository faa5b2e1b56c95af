package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.TestCluster;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the service and the page of docs/tutorials/live-text.md in Chromium, with three nodes on free ports. */
@Tag("release")
class LiveTextTutorialTest {
    private static final String SECRET = "0123456789abcdef".repeat(2);

    @TempDir
    Path directory;

    @Test
    void pageShowsEachWordOnceDespiteAReloadAndAKilledNode() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are not installed");
        Path keys = Files.writeString(directory.resolve("keys"), "chat " + SECRET);
        try (var cluster = TestCluster.processes(
                        directory,
                        3,
                        "default.replication.factor",
                        "3",
                        "stream.listener",
                        "127.0.0.1:0",
                        "stream.allowed.origins",
                        "*",
                        "stream.token.keys.file",
                        keys.toString());
                Browser browser = Browser.open()) {
            Process service = startService(cluster);
            try {
                String greeting = service.inputReader(StandardCharsets.UTF_8).readLine();
                assertThat(greeting).startsWith("Open ");
                String url = greeting.split(" ", -1)[1];
                PrintStream terminal = new PrintStream(service.getOutputStream(), true, StandardCharsets.UTF_8);
                String first = "Grüße <b>data:</b> 🌻 ";
                String second = IntStream.range(0, 40).mapToObj(i -> i + " ").collect(Collectors.joining());

                browser.load(url);
                terminal.println(first);
                browser.await(
                        "the first words",
                        "return document.getElementById('text').textContent === arguments[0]",
                        first);
                browser.load(url);
                awaitPage(browser, first, "live from " + cluster.node(1).streamAddress());
                terminal.println(second);
                browser.await("a new word", "return document.getElementById('text').textContent.includes('3')");
                cluster.take(1).kill();
                terminal.println("end");
                terminal.close();

                awaitPage(browser, first + second + "end ", "finished");
            } finally {
                service.destroyForcibly();
            }
        }
    }

    private Process startService(TestCluster<NodeProcess> cluster) throws IOException, InterruptedException {
        Process pip = new ProcessBuilder("python3", "-m", "pip", "install", "-t", "" + directory, "pyjwt==2.16.0")
                .redirectErrorStream(true)
                .start();
        String output = new String(pip.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(pip.waitFor()).as(output).isZero();
        String page = Pattern.compile("127\\.0\\.0\\.1:(\\d)9645")
                .matcher(Files.readString(Path.of("../../docs/tutorials/live-text.md"))
                        .replace(", 8000)", ", 0)"))
                .replaceAll(address ->
                        cluster.node(Integer.parseInt(address.group(1))).streamAddress());
        Files.writeString(directory.resolve("service.py"), block(page, "python"));
        Files.writeString(directory.resolve("page.html"), block(page, "html"));
        ProcessBuilder service = new ProcessBuilder("python3", "service.py")
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        service.environment().putAll(Map.of("SECRET", SECRET, "PYTHONUTF8", "1", "no_proxy", "127.0.0.1"));
        return service.start();
    }

    private static String block(String page, String language) {
        return page.split("```" + language + "\n", 2)[1].split("```", 2)[0];
    }

    private static void awaitPage(Browser browser, String text, String state) {
        browser.await(
                text + state,
                "return ['text', 'state'].every((id, i) => document.getElementById(id).textContent === arguments[i])",
                text,
                state);
    }
}
