package io.braid.cli.transcript;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One request of a transcript, and its recorded output. The request follows the prompt {@code $}, or {@code ~} if the values in
 * its output vary between runs. See {@link Session} for the requests.
 */
record Step(String request, boolean varies, List<String> output) {

    static List<Step> read(Path file) throws IOException {
        return Stream.of(Files.readString(file).split("\n+(?=[$~] )"))
                .map(text -> text.lines().toList())
                .map(lines -> new Step(
                        lines.get(0).substring(2), lines.get(0).startsWith("~"), lines.subList(1, lines.size())))
                .toList();
    }

    static void write(Path file, List<Step> steps) throws IOException {
        Files.writeString(file, steps.stream().map(Step::text).collect(Collectors.joining("\n")));
    }

    private String text() {
        return (varies ? "~ " : "$ ") + request + "\n"
                + output.stream().map(line -> line + "\n").collect(Collectors.joining());
    }

    Step withOutput(List<String> lines) {
        return new Step(request, varies, lines);
    }

    boolean isHelp() {
        return request.endsWith(" --help");
    }

    /** Returns whether the request changes nothing, and reports state that can lag behind the previous request. */
    boolean isQuery() {
        return !isHelp()
                && request.matches("GET .*|braid (health|balancer|\\w+ (list|describe|status|usage|configs|moves)).*");
    }
}
