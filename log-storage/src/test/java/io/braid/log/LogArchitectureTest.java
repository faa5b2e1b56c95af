package io.braid.log;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.LocalFile;
import io.braid.log.files.Preallocation;
import io.braid.log.index.PackedIndexWriter;
import io.braid.log.index.SegmentIndexBuilder;
import io.braid.log.index.SegmentIndexWriter;
import io.braid.log.index.SortedIndexBuilder;
import io.braid.log.rows.RowFileWriter;
import io.braid.log.segment.FileMapping;
import io.braid.log.segment.SegmentFile;
import io.braid.log.state.RunFiles;
import io.braid.log.store.DirectoryStore;
import io.braid.log.write.FlushMark;
import io.braid.log.write.PagesAhead;
import io.braid.log.write.SegmentWriter;
import java.nio.channels.FileChannel;
import org.junit.jupiter.api.Test;

/** Keeps all reads of segments behind {@link io.braid.log.disk.RangeReader}, and the packages free of cycles. */
class LogArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.braid.log");

    /** The local reader and its zero-copy capabilities. */
    private static final DescribedPredicate<JavaClass> LOCAL_READS =
            belongToAnyOf(LocalFile.class, FileMapping.class, SegmentFile.class);

    /** The classes that write, fsync or lock files. */
    private static final DescribedPredicate<JavaClass> WRITERS = belongToAnyOf(
                    SegmentWriter.class,
                    PagesAhead.class,
                    Preallocation.class,
                    FlushMark.class,
                    RowFileWriter.class,
                    RunFiles.class,
                    SegmentIndexBuilder.class,
                    SegmentIndexWriter.class,
                    PackedIndexWriter.class,
                    SortedIndexBuilder.class,
                    LogSnapshot.class,
                    SnapshotInstall.class,
                    DurableFiles.class,
                    DirectoryStore.class,
                    LogDirectory.class)
            .or(JavaClass.Predicates.resideInAPackage("io.braid.log.remote"))
            .or(simpleName("ObjectFile"))
            .or(simpleName("DeferredBatches"))
            .or(simpleName("SortedOutput"))
            .or(simpleName("PackedIndexBuilder"));

    @Test
    void onlyWritersAndTheLocalReaderUseFileChannel() {
        noClasses()
                .that(not(LOCAL_READS.or(WRITERS)))
                .should()
                .dependOnClassesThat()
                .areAssignableTo(FileChannel.class)
                .check(CLASSES);
    }

    @Test
    void onlyTheLocalReaderReadsFromFileChannel() {
        noClasses()
                .that(not(belongToAnyOf(LocalFile.class, FileMapping.class).or(simpleName("ObjectFile"))))
                .should()
                .accessTargetWhere(
                        target(owner(assignableTo(FileChannel.class))).and(target(nameMatching("read|map|transferTo"))))
                .check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.braid.(**)").should().beFreeOfCycles().check(CLASSES);
    }
}
