package io.braid.broker.node.operation;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.NodeConfigSources;
import io.braid.protocol.network.ReservedPort;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A Compose file in tests/kafka-compose, whose services can run in this JVM with the variables of Braid's image. */
final class ComposeFile {
    private static final Path FILES = Path.of("../../tests/kafka-compose");
    private static final Pattern ADDRESS = Pattern.compile("([\\w.-]*):(\\d{4,5})");
    private static final Pattern BLOCK = Pattern.compile("x-\\w+: &(\\w+)|  ([a-z]+-\\d):");
    private static final Pattern VARIABLE = Pattern.compile(" +([A-Z_]+|<<): \"?(.*?)\"?");
    private static final Pattern PUBLISHED = Pattern.compile(" +ports: .*:(\\d+):(\\d+).*");
    private static final int PORTS_PER_SERVICE = 30;

    private final Map<String, Map<String, String>> services = new LinkedHashMap<>();
    private final Map<String, String> published = new HashMap<>();
    private final String file;
    private int firstPort;

    /** Reads the subset of YAML that these files use. */
    ComposeFile(String name) throws IOException {
        String text = Files.readString(FILES.resolve(name + ".yml"));
        file = text.contains("server.properties") ? Files.readString(FILES.resolve("server.properties")) : "";
        Map<String, Map<String, String>> anchors = new HashMap<>();
        Map<String, String> current = new HashMap<>();
        for (String line : text.lines().toList()) {
            Matcher block = BLOCK.matcher(line);
            Matcher variable = VARIABLE.matcher(line);
            Matcher ports = PUBLISHED.matcher(line);
            if (block.matches()) {
                current = imageVariables();
                (block.group(1) == null ? services : anchors)
                        .put(Objects.requireNonNullElse(block.group(1), block.group(2)), current);
            } else if (variable.matches() && variable.group(1).equals("<<")) {
                current.putAll(anchors.get(variable.group(2).substring(1)));
            } else if (variable.matches()) {
                current.put(variable.group(1), variable.group(2));
            } else if (ports.matches()) {
                published.put(ports.group(1), ports.group(2));
            }
        }
    }

    private static Map<String, String> imageVariables() throws IOException {
        Map<String, String> variables = new HashMap<>();
        Pattern.compile("(BRAID_FALLBACK_\\w+)=(\\S+)")
                .matcher(Files.readString(Path.of("../../Dockerfile")))
                .results()
                .forEach(found -> variables.put(found.group(1), found.group(2)));
        return variables;
    }

    List<String> services() {
        return List.copyOf(services.keySet());
    }

    /** Returns a service's configuration with the addresses that it has in its container. */
    NodeConfig inContainer(String service, Path directory) throws Exception {
        return parse(service, directory, UnaryOperator.identity(), Map.of());
    }

    /** Returns a service's configuration with its addresses moved to the loopback interface. Adjacent ports stay adjacent. */
    NodeConfig onLoopback(String service, Path directory, Map<String, String> overrides) throws Exception {
        if (firstPort == 0) {
            firstPort = freePorts();
        }
        return parse(
                service, directory, text -> ADDRESS.matcher(text).replaceAll(found -> move(service, found)), overrides);
    }

    /** {@code directory} stands for /etc/kafka/secrets, and also receives the data. */
    private NodeConfig parse(
            String service, Path directory, UnaryOperator<String> addresses, Map<String, String> overrides)
            throws Exception {
        Map<String, String> environment = new HashMap<>(services.get(service));
        environment.replaceAll((name, value) -> name.matches(".*_(FILENAME|CREDENTIALS)")
                ? directory.resolve(value).toString()
                : name.endsWith("_LOG_DIRS") ? directory.resolve(service).toString() : addresses.apply(value));
        environment.putAll(overrides);
        return new NodeConfigSources()
                .file(Files.writeString(directory.resolve(service + ".properties"), addresses.apply(file)))
                .environment(environment)
                .parse();
    }

    private String move(String service, MatchResult address) {
        String host = address.group(1);
        int port = Integer.parseInt(
                host.equals("localhost")
                        ? published.getOrDefault(address.group(2), address.group(2))
                        : address.group(2));
        int index = services().indexOf(services.containsKey(host) ? host : service);
        return "127.0.0.1:"
                + (port == 9644 ? 0 : firstPort + index * PORTS_PER_SERVICE + port / 10_000 * 10 + port % 10);
    }

    /** Finds a range below the ephemeral ports, which is also free at the distances of the derived ports. */
    private int freePorts() {
        return new Random()
                .ints(50, 10_000, 30_000)
                .filter(first -> IntStream.range(first, first + services.size() * PORTS_PER_SERVICE)
                        .flatMap(port -> IntStream.of(port, port + 501, port + 600))
                        .allMatch(ComposeFile::isFree))
                .findFirst()
                .orElseThrow();
    }

    static boolean isFree(int port) {
        try {
            ReservedPort.of(NodeRuntime.SYSTEM, new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                    .close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
