package io.braid.broker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.braid.log.LogDirectory;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.disk.SegmentStore;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Checks that a node reaches its data only through the file system and the driver of its {@link NodePlatform}. */
class FileAccessRules {
    private static final Pattern REAL_FILES = Pattern.compile(String.join(
            "|",
            "java.io.(File|File(In|Out)putStream|FileReader|FileWriter|RandomAccessFile)[.].*",
            "java.nio.file.(Path.(of|toFile)|Paths.get|FileSystems[.].*|Files.createTemp.*)",
            "io.braid.log.LogDirectory.SYSTEM_DRIVER",
            "(net.openhft|jnr)[.].*"));

    private static final String ADAPTERS = String.join(
            "|",
            // The operating system and Chronicle Queue.
            "NodePlatform|LogDirectory|NativeDriver|CLibrary|SystemError|FileMapping|ChronicleDocuments|SegmentCycle",
            "TmpfsMemory|DiskIdentity",
            // Ratis.
            "Ratis.*|RaftSetup|LogCheck|MetadataFiles|SnapshotStorage",
            // The parsers of the configuration.
            "NodeConfig|BitnamiVariables|KafkaVariables|EarlyData|Fallbacks|ShellValues",
            "RemoteStorageKeys|StoreUrl|TlsKeys",
            // Credentials, which the node only reads.
            "CaBundle|InitialUsers|JaasFile|ListenerTls|MetricsLogin|MutualTls",
            "ListenerTokens|PermittedLogins|StoredKeys|TokenValidator");

    @ArchTest
    static final ArchRule onlyAdaptersUseTheDefaultFileSystem = noClasses()
            .that()
            .resideInAnyPackage(
                    "io.braid.protocol..",
                    "io.braid.log..",
                    "io.braid.image..",
                    "io.braid.controller..",
                    "io.braid.quorum..",
                    "io.braid.broker..")
            .and()
            .haveNameNotMatching(".*[.](" + ADAPTERS + ")([$].*)?")
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "the target bypasses the node's file system",
                    access -> REAL_FILES
                            .matcher(access.getTargetOwner().getName() + "." + access.getName())
                            .matches()));

    @ArchTest
    static final ArchRule logDirectoriesAreOpenedWithTheDriverOfTheNode = noClasses()
            .that()
            .doNotBelongToAnyOf(LogDirectory.class)
            .should()
            .callMethod(LogDirectory.class, "open", Path.class, LogConfig.class, LogListener.class)
            .orShould()
            .callMethod(LogDirectory.class, "open", Path.class, LogConfig.class, LogListener.class, SegmentStore.class);
}
