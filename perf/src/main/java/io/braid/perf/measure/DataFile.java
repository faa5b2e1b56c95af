package io.braid.perf.measure;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the tables in this module's resources: {@code [section]} lines, rows of cells between bars, and # comments. */
public final class DataFile {
    private DataFile() {}

    /** Returns the rows of each section in file order. A row continues on any following line that starts with a bar. */
    public static Map<String, List<List<String>>> read(Class<?> neighbor, String name) {
        try (InputStream in = neighbor.getResourceAsStream(name)) {
            Map<String, List<List<String>>> sections = new LinkedHashMap<>();
            List<List<String>> rows = null;
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\\R(?! *\\|)", -1)) {
                if (line.startsWith("[")) {
                    rows = sections.computeIfAbsent(line.substring(1, line.length() - 1), section -> new ArrayList<>());
                } else if (!line.isBlank() && !line.startsWith("#")) {
                    rows.add(List.of(line.split("\\s*\\|\\s*", -1)));
                }
            }
            return sections;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
