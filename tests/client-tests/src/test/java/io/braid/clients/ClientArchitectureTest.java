package io.braid.clients;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.CacheMode;
import com.tngtech.archunit.lang.ArchRule;
import io.braid.client.ClientConfig;
import io.braid.client.annotation.Internal;
import io.braid.client.consumer.PartitionSet;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyPlacementTag;
import java.util.Set;

/** Checks the dependencies of the client modules, and that their cores use no threads, sockets or clocks. */
@AnalyzeClasses(
        packages = {"io.braid.client", "io.braid.protocol"},
        cacheMode = CacheMode.PER_CLASS,
        importOptions = ClientArchitectureTest.WithoutTests.class)
class ClientArchitectureTest {
    /** Unlike ArchUnit's option, this also excludes the test jars of other modules. */
    static final class WithoutTests implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/test-classes/") && !location.contains("-tests.jar");
        }
    }

    private static final String PRODUCER = "io.braid.client.producer..";
    private static final String CONSUMER = "io.braid.client.consumer..";
    private static final String CLIENT = "io.braid.client..";
    private static final String[] SERVER = {
        "io.braid.log..", "io.braid.image..", "io.braid.controller..", "io.braid.quorum..", "io.braid.broker.."
    };
    private static final Set<String> CONSUMER_CORES = Set.of(
            "Fetcher",
            "FetchSession",
            "FetchSessions",
            "FetchResponseHandler",
            "LookupResponseHandler",
            "Positions",
            "Delays",
            "Scan",
            "Scans",
            "ScanCursor",
            "ScanRows",
            "ScanFetches",
            "ScanCheckpoint",
            "ScannedTopic",
            "IdleRows",
            "ProgressTable",
            "StartOffsets",
            "ReadFailures",
            "ReceivedChunks",
            "AssignedPartition",
            "AssignedTopic",
            "AssignedTopics",
            "PrefetchBudget",
            "PartitionSet",
            "Ranges",
            "Chunk",
            "Frame",
            "BatchWalk",
            "RecordReader",
            "RecordBodies");
    private static final Set<String> CORES = Set.of(
            "Accumulator",
            "PartitionState",
            "Lane",
            "Lanes",
            "Pending",
            "Appender",
            "RetryBackoffs",
            "RecordSpace",
            "Batch",
            "BatchList",
            "BatchSplit",
            "Sequences",
            "PackedTopics",
            "TopicStates",
            "Verdict",
            "TransactionGate",
            "RecordFormat");

    private static final Set<String> GROUP_CORES = Set.of(
            "Membership",
            "ServerAssignedMembership",
            "ClassicMembership",
            "ClassicAssignment",
            "ClassicRequests",
            "ClassicGroupTopics",
            "Ownership",
            "CommitQueue",
            "Commit",
            "CommittedQuery",
            "OffsetMessages");

    @ArchTest
    static final ArchRule clientsDoNotDependOnTheServer = noClasses()
            .that()
            .resideInAPackage(CLIENT)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(SERVER);

    /** Name lookups block. ProtocolClient runs them outside the event loop, and ListenerCheck has its own thread. */
    @ArchTest
    static final ArchRule clientsDoNotLookUpNames = noClasses()
            .that()
            .resideInAPackage(CLIENT)
            .and()
            .haveNameNotMatching(".*[.](ListenerCheck|Sockets)([$].*)?")
            .should()
            .dependOnClassesThat()
            .haveNameMatching("java.net.(InetAddress|InetSocketAddress|Socket)|io.netty.bootstrap.*|.*[.]Sockets");

    @ArchTest
    static final ArchRule otherClientCodeDoesNotDependOnTheProducer = noClasses()
            .that()
            .resideInAPackage(CLIENT)
            .and()
            .resideOutsideOfPackage(PRODUCER)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(PRODUCER);

    @ArchTest
    static final ArchRule otherClientCodeDoesNotDependOnTheConsumer = noClasses()
            .that()
            .resideInAPackage(CLIENT)
            .and()
            .resideOutsideOfPackage(CONSUMER)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(CONSUMER);

    /**
     * Two cycles are fixed by released signatures: {@code ClientConfig} and the network package refer to each other,
     * and the group package uses {@code PartitionSet}.
     */
    @ArchTest
    static final ArchRule packagesHaveNoOtherCycles = slices().matching("io.braid.(**)")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(resideOutsideOfPackages(CLIENT, "io.braid.protocol.."), alwaysTrue())
            .ignoreDependency(resideInAPackage("io.braid.client.network"), belongToAnyOf(ClientConfig.class))
            .ignoreDependency(resideInAPackage("io.braid.client.consumer.group"), belongToAnyOf(PartitionSet.class));

    @ArchTest
    static final ArchRule routingIsPure = classes()
            .that()
            .resideInAPackage("io.braid.client.routing..")
            .and()
            .doNotHaveSimpleName("package-info") // it carries @Internal
            .should()
            .onlyDependOnClassesThat(JavaClass.Predicates.resideInAnyPackage(
                            "io.braid.client.routing..",
                            "io.braid.protocol.trie..", // a pure map
                            "io.braid.protocol.watch..",
                            "java.lang..",
                            "java.util",
                            "java.util.function",
                            "java.util.stream",
                            "org.apache.kafka.common..")
                    .or(JavaClass.Predicates.belongToAnyOf(
                            KeyPlacement.class,
                            KeyPartitioner.class,
                            KeyPlacementTag.class,
                            Internal.class))); // pure values

    @ArchTest
    static final ArchRule producerCoresUseNoThreadSocketOrClock = noClasses()
            .that(DescribedPredicate.<JavaClass>describe(
                    "cores of the producer",
                    c -> c.getPackageName().equals("io.braid.client.producer") && CORES.contains(c.getSimpleName())))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.net..", "io.netty.channel..", "java.util.concurrent..", "java.time..")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis");

    @ArchTest
    static final ArchRule groupCoresUseNoThreadSocketOrClock = noClasses()
            .that(DescribedPredicate.<JavaClass>describe(
                    "cores of groups",
                    c -> c.getPackageName().equals("io.braid.client.consumer.group")
                            && GROUP_CORES.contains(c.getSimpleName())))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.net..", "io.netty..", "java.util.concurrent..")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis");

    @ArchTest
    static final ArchRule consumerCoresUseNoThreadSocketOrClock = noClasses()
            .that(DescribedPredicate.<JavaClass>describe(
                    "cores of the consumer",
                    c -> c.getPackageName().equals("io.braid.protocol.fetch")
                            || (c.getPackageName().equals("io.braid.client.consumer")
                                    && CONSUMER_CORES.contains(c.getSimpleName()))))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.net..", "io.netty..", "java.util.concurrent..", "java.time..")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis");
}
