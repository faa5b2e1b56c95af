package io.braid.broker.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.LogDirectory;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.SegmentStore;
import io.braid.log.disk.TmpfsMemory;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs histories of a broker with the directories a and b, and compares its evidence with its last registration. */
@Tag("smoke")
class RestartEvidenceTest {
    @TempDir
    private Path root;

    private List<String> usable = List.of("a", "b");
    private RestartEvidence evidence;
    private String registeredId;
    private long epoch;

    /** Each history follows a start with a registration. The broker then starts once more. */
    @ParameterizedTest
    @CsvSource({
        "stop,                                                      true",
        "stop reboot,                                               true",
        "kill,                                                      true",
        "kill start kill,                                           true",
        "kill start stop reboot,                                    true",
        "stop start kill,                                           true",
        "stop add-c,                                                true",
        "stop downgrade,                                            true",
        "kill reboot start register kill,                           true",
        "kill reboot start register stop,                           true",
        "stop without-b start register stop,                        true",
        "kill reboot,                                               false",
        "kill downgrade,                                            false",
        "kill reboot start stop,                                    false",
        "kill reboot start kill,                                    false",
        "kill reboot start stop start stop,                         false",
        "kill without-b start register stop with-b,                 false",
        "kill without-b start register kill with-b start stop,      false",
        "stop snapshot start register stop rollback,                false",
        "kill snapshot start register kill rollback,                false",
        "kill snapshot start register stop rollback start stop,     false"
    })
    void brokerStaysInSyncOnlyIfNoLossCanGoUnnoticed(String history, boolean stays) throws Exception {
        for (String step : ("start register " + history + " start").split(" +", -1)) {
            run(step);
        }

        assertThat(evidence.cleanShutdownEpoch() == epoch
                        || evidence.witnessId().equals(registeredId))
                .isEqualTo(stays);
        run("stop");
    }

    private void run(String step) throws Exception {
        switch (step) {
            case "start" -> start();
            case "register" -> {
                registeredId = evidence.witnessId();
                epoch++;
                for (MetaProperties meta : evidence.metas()) {
                    meta.save("cluster", epoch);
                }
                evidence.onRegistered();
            }
            case "stop", "kill" -> {
                for (LogDirectory directory : evidence.directories()) {
                    if (step.equals("kill")) {
                        directory.open(0); // an open log prevents a clean shutdown
                    }
                    directory.close();
                }
            }
            case "reboot" -> DurableFiles.deleteTree(root.resolve("memory"));
            case "add-c" -> usable = List.of("c", "a", "b");
            case "without-b" -> usable = List.of("a");
            case "with-b" -> usable = List.of("a", "b");
            case "snapshot" -> copy(root.resolve("b"), root.resolve("snapshot"));
            case "rollback" -> copy(root.resolve("snapshot"), root.resolve("b"));
            case "downgrade" -> registerAsRelease040();
            default -> throw new IllegalArgumentException(step);
        }
    }

    private void start() throws Exception {
        List<LogDirectory> directories = new ArrayList<>();
        List<MetaProperties> metas = new ArrayList<>();
        for (String name : usable) {
            directories.add(LogDirectory.open(
                    root.resolve(name),
                    LogConfig.defaults().withMinFreeBytes(0),
                    LogListener.NONE,
                    SegmentStore.LOCAL,
                    NodeRuntime.SYSTEM,
                    LogDirectory.SYSTEM_DRIVER,
                    new TmpfsMemory(Files.createDirectories(root.resolve("memory")))));
            metas.add(MetaProperties.open(root.resolve(name), 1));
        }
        evidence = new RestartEvidence(directories, metas);
    }

    /** That release ignores the witness. It ends in the same way as the previous process. */
    private void registerAsRelease040() throws Exception {
        registeredId = "the boot id";
        epoch++;
        for (MetaProperties meta : evidence.metas()) {
            meta.save("cluster", epoch);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        DurableFiles.deleteTree(to);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
