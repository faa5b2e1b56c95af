package io.braid.perf;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;

/** The tools use nodes only from the outside, and share code only through four packages. */
@AnalyzeClasses(packages = "io.braid.perf", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("integration")
class ArchitectureTest {

    @ArchTest
    static final ArchRule packagesHaveNoCycles = SlicesRuleDefinition.slices()
            .matching("io.braid.perf.(**)")
            .should()
            .beFreeOfCycles();

    @ArchTest
    static final ArchRule toolsDependOnNoServerModule = noClasses()
            .that()
            .resideInAPackage("io.braid.perf..")
            .should()
            .dependOnClassesThat(resideInAPackage("io.braid..")
                    .and(resideOutsideOfPackages("io.braid.perf..", "io.braid.client..", "io.braid.protocol.text..")));

    @ArchTest
    static final ArchRule toolsDoNotDependOnEachOther = SlicesRuleDefinition.slices()
            .matching("io.braid.perf.(*)..")
            .should()
            .notDependOnEachOther()
            .ignoreDependency(
                    alwaysTrue(),
                    resideInAnyPackage(
                            "io.braid.perf.measure..",
                            "io.braid.perf.nodes..",
                            "io.braid.perf.wire..",
                            "io.braid.perf.plot.."));
}
