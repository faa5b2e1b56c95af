package io.braid.broker;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.ConstructorCallTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.junit.CacheMode;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.conditions.ArchConditions;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import io.braid.broker.metrics.LiveMetricsRules;
import io.braid.broker.shard.ResolvedPartition;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.PartitionCopy;
import io.braid.broker.transaction.TransactionalShards;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.File;
import java.io.FileInputStream;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import org.apache.kafka.common.utils.internals.ExponentialBackoff;

/**
 * Checks the dependencies between packages and the purity of the deterministic cores (docs/internals/architecture.md).
 */
@AnalyzeClasses(packages = "io.braid", importOptions = ProductionClasses.class, cacheMode = CacheMode.PER_CLASS)
class ArchitectureTest {
    // The import takes much of the heap. So all rules share one, and it is released before the JVM runs nodes again.
    @ArchTest
    static final ArchTests fileAccess = ArchTests.in(FileAccessRules.class);

    @ArchTest
    static final ArchTests runtimeAccess = ArchTests.in(RuntimeAccessRules.class);

    @ArchTest
    static final ArchTests liveMetrics = ArchTests.in(LiveMetricsRules.class);

    /** A mirror link is a client of its source, and logs in with the TLS and SASL code of client-core. */
    @ArchTest
    static final ArchRule serverDoesNotDependOnTheClients = noClasses()
            .that()
            .doNotHaveFullyQualifiedName("io.braid.broker.mirror.source.SourceConnector")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.braid.client..");

    private static final String PROTOCOL = "io.braid.protocol..";
    private static final String LOG = "io.braid.log..";
    private static final String[] CONTROLLER = {"io.braid.image..", "io.braid.controller..", "io.braid.quorum.."};
    private static final String BROKER = "io.braid.broker..";

    /**
     * The packages of log-storage from the bottom up. Each uses only packages from earlier rows, which rules out
     * cycles.
     */
    private static final List<List<String>> LOG_LAYERS = List.of(
            List.of("disk"),
            List.of("store"),
            List.of("state", "remote"),
            List.of("rows"),
            List.of("config"),
            List.of("table", "files"),
            List.of("index", "entry"),
            List.of("legacy"),
            List.of("sorted"),
            List.of("segment"),
            List.of("write", "read", "catalog"),
            List.of("retention"),
            List.of("compact"),
            List.of("merge", "damage"),
            List.of("recovery", "copy", "archive"),
            List.of("erase"),
            List.of("keys"),
            List.of("inspect", ""),
            List.of("salvage"));

    /** The packages of log-storage that other modules must not use. */
    private static final String[] LOG_INTERNALS = {
        "io.braid.log.rows..",
        "io.braid.log.files..",
        "io.braid.log.index..",
        "io.braid.log.legacy..",
        "io.braid.log.sorted..",
        "io.braid.log.segment..",
        "io.braid.log.write..",
        "io.braid.log.merge..",
        "io.braid.log.recovery.."
    };

    /** The classes that connect the coordinator cores to threads, futures and the log. */
    private static final Set<String> COORDINATOR_SHELLS = Set.of(
            "CoordinatorPartition",
            "CoordinatorPartitions",
            "CoordinatorTopic",
            "ShardCoordinatorLog",
            "RecordSink",
            "ThreadTimer",
            "Workers",
            "GroupCoordinator",
            "FollowerCheckpoints",
            "OffsetFileLease",
            "GroupService",
            "GroupStatsCollector",
            "LagSweep",
            "LagSweeper");

    private static final Set<String> IMPURE_CLASSES =
            Set.of("java.util.concurrent.ThreadLocalRandom", "java.security.SecureRandom");

    private static final Set<String> IMPURE_METHODS = Set.of(
            "java.lang.System.currentTimeMillis",
            "java.lang.System.nanoTime",
            "java.lang.Math.random",
            "java.util.UUID.randomUUID",
            "org.apache.kafka.common.Uuid.randomUuid");

    /** The classes in core packages that read and write files. */
    private static final Set<String> FILE_FORMATS = Set.of(
            "Checkpoint",
            "CheckpointReader",
            "CheckpointFormat",
            "SortedIndexBuilder",
            "SegmentIndex",
            "SegmentIndexBuilder",
            "SegmentIndexWriter",
            "TopicFileWriter",
            "TopicRewrite");

    private static final DescribedPredicate<JavaClass> CORE = resideInAnyPackage(
                    "io.braid.image..",
                    "io.braid.controller..",
                    "io.braid.log.table..",
                    "io.braid.log.index..",
                    "io.braid.broker.shard.replica..")
            .or(resideInAnyPackage(
                            "io.braid.broker.coordinator",
                            "io.braid.broker.group",
                            "io.braid.broker.group.assignment",
                            "io.braid.broker.group.consumer",
                            "io.braid.broker.group.decision",
                            "io.braid.broker.group.page",
                            "io.braid.broker.group.record",
                            "io.braid.broker.group.service",
                            "io.braid.broker.group.store",
                            "io.braid.broker.group.streams")
                    .and(not(named(COORDINATOR_SHELLS)))
                    .and(not(DescribedPredicate.describe(
                            "tests", c -> c.getName().contains("Test")))))
            .as("cores");

    private static final DescribedPredicate<JavaClass> CORE_WITHOUT_FILES =
            CORE.and(not(named(FILE_FORMATS))).as("cores other than file formats");

    private static DescribedPredicate<JavaClass> named(Set<String> outermost) {
        return DescribedPredicate.describe("named " + outermost, c -> {
            JavaClass outer = c;
            while (outer.getEnclosingClass().isPresent()) {
                outer = outer.getEnclosingClass().get();
            }
            return outermost.contains(outer.getSimpleName());
        });
    }

    // ---- dependencies

    /** Each additional pool would retain memory that the others cannot use. */
    @ArchTest
    static final ArchRule thereIsOnePoolOfBuffers = noClasses()
            .should()
            .accessField(ByteBufAllocator.class, "DEFAULT")
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(UnpooledByteBufAllocator.class);

    /** Kafka's jitter would make a simulation irreproducible. */
    @ArchTest
    static final ArchRule backoffsUseRetryDelay = noClasses()
            .that(not(named(Set.of("RetryDelay"))))
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(ExponentialBackoff.class);

    /** JsonInput streams large bodies, and therefore needs a reader. */
    @ArchTest
    static final ArchRule strictDecodingUsesUtf8 =
            noClasses().that(not(named(Set.of("Utf8", "JsonInput")))).should().callMethod(Charset.class, "newDecoder");

    @ArchTest
    static final ArchRule protocolDependsOnNoOtherModule = noClasses()
            .that()
            .resideInAPackage(PROTOCOL)
            .should()
            .dependOnClassesThat(resideInAnyPackage(LOG, BROKER).or(resideInAnyPackage(CONTROLLER)));

    @ArchTest
    static final ArchRule logStorageDependsOnlyOnProtocol = noClasses()
            .that()
            .resideInAPackage(LOG)
            .should()
            .dependOnClassesThat(resideInAnyPackage(BROKER).or(resideInAnyPackage(CONTROLLER)));

    @ArchTest
    static void logPackagesUseOnlyLowerLayers(JavaClasses classes) {
        List<String> above = new ArrayList<>();
        LOG_LAYERS.forEach(layer -> layer.forEach(name -> above.add(logPackage(name))));
        classes()
                .that()
                .resideInAPackage(LOG)
                .should(ArchConditions.resideInAnyPackage(above.toArray(String[]::new)))
                .check(classes);
        for (List<String> layer : LOG_LAYERS) {
            for (String name : layer) {
                String[] others = above.stream()
                        .filter(other -> !other.equals(logPackage(name)))
                        .toArray(String[]::new);
                noClasses()
                        .that()
                        .resideInAPackage(logPackage(name))
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(others)
                        .check(classes);
            }
            layer.forEach(name -> above.remove(logPackage(name)));
        }
    }

    private static String logPackage(String name) {
        return name.isEmpty() ? "io.braid.log" : "io.braid.log." + name;
    }

    @ArchTest
    static final ArchRule otherModulesDoNotUseLogInternals = noClasses()
            .that()
            .resideOutsideOfPackage(LOG)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(LOG_INTERNALS);

    @ArchTest
    static final ArchRule controllerQuorumDoesNotDependOnTheBroker = noClasses()
            .that()
            .resideInAnyPackage(CONTROLLER)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(BROKER);

    @ArchTest
    static final ArchRule imageDependsOnNeitherControllerNorQuorum = noClasses()
            .that()
            .resideInAPackage("io.braid.image..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.braid.controller..", "io.braid.quorum..");

    @ArchTest
    static final ArchRule controllerDoesNotDependOnConsensus = noClasses()
            .that()
            .resideInAPackage("io.braid.controller..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.braid.quorum..", "org.apache.ratis..");

    @ArchTest
    static final ArchRule ratisStaysInTheQuorum = noClasses()
            .that()
            .resideOutsideOfPackages("io.braid.quorum..", "io.braid.broker.metrics..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.ratis..");

    @ArchTest
    static final ArchRule chronicleStaysInLogStorage = noClasses()
            .that()
            .resideOutsideOfPackage(LOG)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("net.openhft..", "software.chronicle..");

    @ArchTest
    static final ArchRule modulesHaveNoOtherPackages = classes()
            .should(ArchConditions.resideInAnyPackage(
                    PROTOCOL, LOG, CONTROLLER[0], CONTROLLER[1], CONTROLLER[2], BROKER));

    @ArchTest
    static final ArchRule replicasDoNotDependOnTheRestOfTheBroker = noClasses()
            .that()
            .resideInAPackage("io.braid.broker.shard.replica..")
            .should()
            .dependOnClassesThat(
                    resideInAPackage(BROKER).and(resideOutsideOfPackage("io.braid.broker.shard.replica..")));

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            SlicesRuleDefinition.slices().matching("io.braid.(**)").should().beFreeOfCycles();

    /** A name in a stack trace, a profile or a page of the manual then leads to one file. */
    @ArchTest
    static void classNamesAreUnique(JavaClasses classes) {
        assertThat(classes.stream()
                        .filter(type ->
                                type.isTopLevelClass() && !type.getPackageName().startsWith("io.braid.client"))
                        .map(JavaClass::getSimpleName)
                        .filter(name -> !name.equals("package-info"))
                        .toList())
                .doesNotHaveDuplicates();
    }

    // ---- moved partitions and views

    /** The classes that work with the copies of partitions, and therefore with their stored numbers. */
    private static final DescribedPredicate<JavaClass> KNOWS_COPIES = resideInAnyPackage(
                    "io.braid.broker.shard..",
                    "io.braid.broker.move",
                    "io.braid.broker.cleaner",
                    "io.braid.broker.view",
                    "io.braid.broker.peer",
                    "io.braid.broker.queue.core")
            .or(resideOutsideOfPackage(BROKER))
            .or(named(Set.of(
                    // These register with a shard, or name its stored state.
                    "FetchPartition",
                    "InterestRemovals",
                    "ShardQueueIo",
                    "QueueId",
                    "ShardLogDirs",
                    "PartitionRead",
                    "ReadPlan",
                    // These translate the numbers that they find in a log.
                    "LogScan",
                    "ScanOutcomes",
                    "ListedOffsets",
                    "ReplicaRestore",
                    "LocalStorage",
                    // Internal and mirrored topics never move.
                    "ShardCoordinatorLog",
                    "PartitionFetcher")));

    @ArchTest
    static final ArchRule handlersSeeNoStoredNumbersOrEpochOffsets = noClasses()
            .that(not(KNOWS_COPIES))
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "the target is a stored number or an epoch offset",
                    access -> Set.of("storedAs", "epochOffset").contains(access.getName())));

    @ArchTest
    static final ArchRule handlersReachPartitionsThroughResolvedPartition = noClasses()
            .that(not(KNOWS_COPIES))
            .should()
            .accessTargetWhere(uses(ShardSnapshots.class, "take", "takeCopy", "producers", "isCached")
                    .or(uses(Shards.class, "moveLogStart"))
                    .or(uses(TransactionalShards.class, "endIn"))
                    .or(uses(PartitionAppend.class, "<init>"))
                    .or(uses(PartitionCopy.class, "<init>")));

    /** Other classes use {@code LeaderSnapshots}, which also reads views. A view has no producers, staged records or key index. */
    @ArchTest
    static final ArchRule onlyClassesThatHandleViewsReadStoredRecords = noClasses()
            .that(not(named(Set.of(
                    "LeaderSnapshots",
                    "StoredPartitionSource",
                    "QueueReads",
                    "DescribeProducersHandler",
                    "StagedReads",
                    "ResolvedPartition",
                    "KeyMatches",
                    "PartitionRead"))))
            .should()
            .accessTargetWhere(uses(ResolvedPartition.class, "takeStored", "takeVisible"));

    private static DescribedPredicate<JavaAccess<?>> uses(Class<?> owner, String... members) {
        List<String> names = List.of(members);
        return DescribedPredicate.describe(
                "the target is " + owner.getSimpleName() + names,
                access -> names.contains(access.getName())
                        && access.getTargetOwner().isAssignableTo(owner));
    }

    // ---- purity

    @ArchTest
    static final ArchRule coresUseNoClockOrRandomSource = noClasses()
            .that(CORE)
            .should()
            .accessTargetWhere(
                    DescribedPredicate.describe("reads a clock or a random source", ArchitectureTest::isImpure));

    @ArchTest
    static final ArchRule coresUseNoThreadsOrSockets = noClasses()
            .that(CORE)
            .should()
            .dependOnClassesThat(resideInAnyPackage("java.net..", "io.netty.channel..", "java.util.concurrent.locks..")
                    .or(JavaClass.Predicates.assignableTo(Thread.class))
                    .or(JavaClass.Predicates.assignableTo(Executor.class))
                    .or(JavaClass.Predicates.assignableTo(BlockingQueue.class))
                    .as("threads, locks, sockets"));

    @ArchTest
    static final ArchRule coresUseNoFiles = noClasses()
            .that(CORE_WITHOUT_FILES)
            .should()
            .dependOnClassesThat(resideInAnyPackage("java.nio.file..", "java.nio.channels..")
                    .or(JavaClass.Predicates.assignableTo(File.class))
                    .or(JavaClass.Predicates.assignableTo(FileInputStream.class))
                    .or(JavaClass.Predicates.assignableTo(RandomAccessFile.class))
                    .as("files"));

    private static boolean isImpure(JavaAccess<?> access) {
        String owner = access.getTargetOwner().getName();
        String name = access.getTarget().getName();
        if (IMPURE_CLASSES.contains(owner) || IMPURE_METHODS.contains(owner + "." + name)) {
            return true;
        }
        if (owner.startsWith("java.time.")) {
            return name.equals("now") || name.startsWith("system");
        }
        return access.getTarget() instanceof ConstructorCallTarget constructor
                && access.getTargetOwner().isEquivalentTo(Random.class)
                && constructor.getRawParameterTypes().isEmpty();
    }

    /**
     * An interrupt closes the {@code FileChannel} that the thread is using, and the log directory then counts as failed. The threads of
     * the classes named here never use the files of a log.
     */
    @ArchTest
    static final ArchRule threadsThatUseFilesAreNotInterrupted = noClasses()
            .that(resideInAnyPackage(LOG, BROKER, "io.braid.quorum..")
                    .and(not(named(Set.of(
                            "Backups", "ThreadTimer", "EmptyTopics", "AdminServer", "CertificateFiles", "LinkSync")))))
            .should()
            .callMethodWhere(DescribedPredicate.describe("another thread is interrupted", call -> {
                boolean ownThread = call.getOrigin().getMethodCallsFromSelf().stream()
                        .filter(other -> other.getLineNumber() == call.getLineNumber())
                        .anyMatch(other -> other.getName().equals("currentThread"));
                return call.getName().equals("shutdownNow") || (call.getName().equals("interrupt") && !ownThread);
            }));
}
