package io.braid.cli.rules;

import io.braid.cli.console.Console;
import io.braid.protocol.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** Prints rules, one per line: {@code prefix=devices. retention.ms=86400000}. */
final class RuleLines {
    private final Console console;
    private final boolean json;

    RuleLines(Console console, boolean json) {
        this.console = console;
        this.json = json;
    }

    void print(String prefix, Map<String, String> unordered) {
        Map<String, String> settings = new TreeMap<>(unordered);
        if (json) {
            Map<String, Object> members = new LinkedHashMap<>();
            members.put("prefix", prefix);
            members.put("configs", settings);
            console.line(Json.of(members));
            return;
        }
        StringBuilder line = new StringBuilder("prefix=" + prefix);
        settings.forEach(
                (key, value) -> line.append(' ').append(key).append('=').append(value));
        console.line(line.toString());
    }
}
