package io.braid.cli.schemas;

import static io.braid.broker.schema.remote.RegistryTransport.segment;
import static io.braid.broker.schema.remote.RegistryTransport.versionsPath;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.braid.cli.console.Progress;
import io.braid.cli.schemas.RegistryApi.RejectedException;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Copies the subjects of one registry to another. Only the subjects in progress have the mode IMPORT, so the target stays
 * in service. A rejected version or setting is reported, and the import continues. The import removes nothing, because it cannot
 * distinguish the source's deletions from the target's own additions, so it reports them too. Single use.
 */
final class RegistryImport {
    private final RegistryApi source;
    private final RegistryApi target;
    private final Progress progress;
    private final Consumer<String> problems;
    private final Consumer<String> warnings;
    private final Map<String, Subject> subjects = new TreeMap<>();
    private final Set<String> targetSubjects = new TreeSet<>();
    private int imported;
    private int existing;
    private int omitted;

    RegistryImport(
            RegistryApi source,
            RegistryApi target,
            Progress progress,
            Consumer<String> problems,
            Consumer<String> warnings) {
        this.source = source;
        this.target = target;
        this.progress = progress;
        this.problems = problems;
        this.warnings = warnings;
    }

    /** Copies the subjects and the global settings, and returns the totals. */
    Fields copy(List<String> names) throws IOException {
        target.get("/subjects?deleted=true").forEach(name -> targetSubjects.add(name.asText()));
        names.stream().filter(name -> !name.startsWith(":.")).forEach(name -> subjects.put(name, new Subject(name)));
        attempt("the contexts", () -> omitContexts(names));
        attempt("the global configuration", () -> copyConfig("/config"));
        try {
            for (Subject subject : subjects.values()) {
                subject.copyUpTo(Integer.MAX_VALUE);
                subject.finish();
            }
        } catch (IOException e) {
            throw new IOException(
                    "the import stopped after " + imported + " versions: " + e.getMessage()
                            + "; run it again, because unfinished subjects remain in the mode IMPORT",
                    e);
        }
        attempt("the subjects that have only settings", this::copySettingsWithoutVersions);
        attempt("the global mode", this::compareGlobalModes);
        targetSubjects.stream()
                .filter(name -> !subjects.containsKey(name))
                .forEach(name -> warn("subject " + name
                        + " exists only here; if the source has deleted it, run braid schemas delete --permanent"));
        return Fields.of("subjects", subjects.size())
                .with("imported", imported)
                .with("existing", existing)
                .with("omitted", omitted);
    }

    private void copySettingsWithoutVersions() throws IOException {
        Set<String> names = configuredSubjects(source);
        if (names.isEmpty()) {
            warn(
                    "the source cannot list the subjects that have only settings, such as aliases; if it has any, configure them here");
        }
        names.addAll(configuredSubjects(target));
        for (String name : names) {
            if (!name.isEmpty() && !subjects.containsKey(name) && !targetSubjects.contains(name)) {
                new Subject(name).finishWithSettings();
            }
        }
    }

    /** Returns the subjects with settings and "", or nothing if the registry ignores or rejects Braid's parameter. */
    private static Set<String> configuredSubjects(RegistryApi registry) throws IOException {
        Set<String> names = new TreeSet<>();
        try {
            registry.get("/subjects?configuredOnly=true").forEach(name -> names.add(name.asText()));
        } catch (RejectedException e) {
            return names;
        }
        return names.contains("") ? names : new TreeSet<>();
    }

    /** The mode is not copied, because operators make the source read-only for the last import. */
    private void compareGlobalModes() throws IOException {
        String mode;
        try {
            mode = source.find("/mode").path("mode").asText();
        } catch (RejectedException e) {
            warn("the source's global mode is unknown: " + e.getMessage());
            return;
        }
        if (!mode.isEmpty() && !mode.equals(target.find("/mode").path("mode").asText())) {
            warn("the source's global mode " + mode + " was not copied; to use it here, run braid schemas mode --set "
                    + mode);
        }
    }

    /** Some registries list the subjects of all contexts, and others only those of the default context. */
    private void omitContexts(List<String> names) throws IOException {
        String reason = "contexts have separate ids, and are not supported";
        names.stream().filter(name -> !subjects.containsKey(name)).forEach(name -> omit("subject " + name, reason));
        source.find("/contexts")
                .valueStream()
                .map(JsonNode::asText)
                .filter(context -> !context.equals("."))
                .forEach(context -> omit("context " + context, reason));
    }

    private void copyConfig(String path) throws IOException {
        JsonNode config = source.find(path);
        JsonNode current = target.find(path);
        if (config.isEmpty() ? !current.isEmpty() : current.has("normalize") && !config.hasNonNull("normalize")) {
            warnOfLocalSetting(path);
        }
        Fields changed = new Fields();
        config.forEachEntry((key, value) -> {
            boolean unset = value.isEmpty() && List.of("", "false").contains(value.asText(""));
            if (value.isNull() || value.equals(current.get(key))) {
                return;
            }
            if (key.equals("compatibilityLevel") || key.equals("compatibility")) {
                changed.put("compatibility", value.asText());
            } else if (key.equals("normalize")) {
                changed.put(key, value.asBoolean());
            } else if (!unset
                    && !(key.equals("compatibilityPolicy") && value.asText().equalsIgnoreCase("STRICT"))) {
                omit(key + " in " + path, "the setting is not supported");
            }
        });
        if (!changed.isEmpty()) {
            target.send("PUT", path, Json.of(changed));
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private void attempt(String item, Step step) throws IOException {
        try {
            step.run();
        } catch (RejectedException e) {
            omit(item, e.getMessage());
        }
    }

    private void omit(String item, String reason) {
        omitted++;
        progress.close();
        problems.accept("omitted " + item + ": " + reason);
    }

    private void warnOfLocalSetting(String path) {
        warn(path + " has a setting that the source lacks; if the source has removed it, remove it here too");
    }

    private void warn(String message) {
        progress.close();
        warnings.accept(message);
    }

    private final class Subject {
        private final String name;
        private final String modePath;
        private final Set<Integer> copied = new HashSet<>();
        private final NavigableSet<Integer> pending = new TreeSet<>();
        private Set<Integer> live = Set.of();
        private Set<Integer> inTarget = Set.of();
        private boolean started;
        private Optional<String> finalMode = Optional.empty(); // present once in the mode IMPORT; "" inherits

        Subject(String name) {
            this.name = name;
            this.modePath = "/mode/" + segment(name);
        }

        private void start() throws IOException {
            // Listing the live versions last keeps a concurrent registration from appearing soft-deleted.
            JsonNode all = source.get(versionsPath(name) + "?deleted=true");
            live = source.versions(name, false);
            inTarget = targetSubjects.contains(name) ? target.versions(name, true) : Set.of();
            String mode =
                    inTarget.isEmpty() ? "" : target.find(modePath).path("mode").asText();
            setMode("IMPORT");
            finalMode = Optional.of(mode.equals("IMPORT") ? "" : mode);
            all.forEach(version -> pending.add(version.asInt()));
            inTarget.stream()
                    .filter(version -> !pending.contains(version))
                    .forEach(version -> omit(
                            "the deletion of " + label(version),
                            "it exists only here; if the source has deleted it, run braid schemas delete --permanent"));
        }

        /** Copies the versions in order, each after its references. Returns whether the target has {@code last}. */
        boolean copyUpTo(int last) throws IOException {
            if (!started) {
                started = true;
                attempt("subject " + name, this::start);
            }
            while (!pending.isEmpty() && pending.first() <= last) {
                int version = pending.pollFirst();
                attempt(label(version), () -> copyVersion(version));
                progress.add(1);
                if (inTarget.contains(version) && !copied.contains(version)) { // never merge unrelated histories
                    pending.forEach(later -> omit(label(later), "the target may have another version " + version));
                    pending.clear();
                }
            }
            return copied.contains(last);
        }

        private void copyVersion(int version) throws IOException {
            if (!(source.version(name, Integer.toString(version)) instanceof ObjectNode schema)
                    || schema.path("id").asInt() <= 0) {
                omit(label(version), "the source returned no schema id");
                return;
            }
            for (JsonNode reference : schema.path("references")) {
                Subject referenced = subjects.get(reference.path("subject").asText());
                if (referenced == null
                        || !referenced.copyUpTo(reference.path("version").asInt())) {
                    omit(label(version), "its reference " + reference + " was not imported");
                    return;
                }
            }
            schema.put("version", version).put("deleted", !live.contains(version));
            target.send("POST", versionsPath(name), schema.toString());
            copied.add(version);
            if (inTarget.contains(version)) {
                existing++;
            } else {
                imported++;
            }
        }

        void finish() throws IOException {
            if (copied.isEmpty()) {
                setFinalMode();
            } else {
                finishWithSettings();
            }
        }

        void finishWithSettings() throws IOException {
            attempt("the settings of subject " + name, this::copySettings);
            setFinalMode();
        }

        private void setFinalMode() throws IOException {
            if (finalMode.isPresent()) {
                attempt("the mode of subject " + name, () -> setMode(finalMode.get()));
            }
        }

        private void copySettings() throws IOException {
            copyConfig("/config/" + segment(name));
            String mode = source.find(modePath).path("mode").asText();
            if (mode.startsWith("READONLY")) {
                finalMode = Optional.of(mode);
            } else if ((started
                            ? finalMode.orElse("")
                            : target.find(modePath).path("mode").asText())
                    .startsWith("READONLY")) {
                warnOfLocalSetting(modePath);
            }
        }

        private void setMode(String mode) throws IOException {
            if (mode.isEmpty()) {
                target.send("DELETE", modePath, "");
            } else {
                target.send("PUT", modePath + "?force=true", Json.of(Map.of("mode", mode)));
            }
        }

        private String label(int version) {
            return "version " + version + " of subject " + name;
        }
    }
}
