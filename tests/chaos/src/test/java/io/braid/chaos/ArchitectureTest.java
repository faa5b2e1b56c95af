package io.braid.chaos;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Chaos tests use nodes only from the outside, and the checker is a pure function of the history. */
@AnalyzeClasses(packages = "io.braid.chaos", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("io.braid.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule chaosDependsOnNoServerModule = noClasses()
            .that()
            .resideInAPackage("io.braid.chaos..")
            .should()
            .dependOnClassesThat(resideInAPackage("io.braid..")
                    .and(resideOutsideOfPackages(
                            "io.braid.chaos..",
                            "io.braid.perf",
                            "io.braid.perf.measure..",
                            "io.braid.perf.nodes..",
                            "io.braid.client..",
                            "io.braid.protocol.json..",
                            "io.braid.protocol.text..")));

    @ArchTest
    static final ArchRule checkerIsPure = noClasses()
            .that()
            .resideInAPackage("io.braid.chaos.check..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "java.io..",
                    "java.net..",
                    "java.nio..",
                    "java.time..",
                    "java.util.concurrent..",
                    "org.apache.kafka..",
                    "io.braid.chaos.cluster..",
                    "io.braid.chaos.load..",
                    "io.braid.chaos.fault..")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis");
}
