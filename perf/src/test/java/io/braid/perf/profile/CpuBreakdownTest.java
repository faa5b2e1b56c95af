package io.braid.perf.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.braid.perf.measure.ProcFiles;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.profile.ThreadTimes.Times;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

class CpuBreakdownTest {
    private static final Offset<Double> EXACT = within(1e-9);

    private static List<SampledStack> stacks(String... lines) {
        return Stream.of(lines).map(SampledStack::parse).toList();
    }

    private static ThreadTimes times(Times process, Map<Long, Times> threads) {
        return new ThreadTimes(threads, process, 5);
    }

    @Test
    void threadTimeIsApportionedByStackSamples() {
        CpuBreakdown account = new CpuBreakdown();

        account.add(
                times(
                        new Times("java", 10, 5),
                        Map.of(1L, new Times("braid-shard-0", 4, 4), 2L, new Times("C2 CompilerThre", 5, 0))),
                stacks(
                        "[braid-shard-0 tid=1];io/braid/A.a_[j];updateBytesCRC32C 1",
                        "[braid-shard-0 tid=1];io/braid/A.b_[0] 3",
                        "[braid-shard-0 tid=1];io/braid/A.a_[j];writev;generic_perform_write_[k] 9",
                        "[braid-check-7 tid=3];io/braid/C.c_[j];updateBytesCRC32C 1"));

        assertThat(account.seconds(Part.CHECK)).as("includes an exited thread").isCloseTo(1 + 2, EXACT);
        assertThat(account.seconds(Part.REST)).isCloseTo(3, EXACT);
        assertThat(account.seconds(Part.COPY)).isCloseTo(4, EXACT);
        assertThat(account.seconds(Part.JIT)).as("a thread without samples").isCloseTo(5, EXACT);
        assertThat(account.seconds()).as("total process time").isCloseTo(15, EXACT);
        assertThat(account.coldSeconds).isCloseTo(3, EXACT);
        assertThat(account.top(Part.COPY, 5))
                .extracting(Ranking.Share::name)
                .containsExactly("generic_perform_write < io.braid.A.a");
        assertThat(account.samples).isEqualTo(14);
    }

    @Test
    void userAndKernelTimeAreSpreadOverAllStacksWhenKernelFramesAreHidden() {
        CpuBreakdown account = new CpuBreakdown();

        account.add(
                times(new Times("java", 1, 7), Map.of(1L, new Times("braid-shard-0", 1, 7))),
                stacks(
                        "[braid-shard-0 tid=1];io/braid/A.a_[j];sun/nio/ch/FileChannelImpl.write_[j];writev 3",
                        "[braid-shard-0 tid=1];io/braid/A.a_[j] 1"));

        assertThat(account.seconds(Part.COPY)).isCloseTo(6, EXACT);
        assertThat(account.seconds(Part.REST)).isCloseTo(2, EXACT);
    }

    @Test
    void procStatNameMayContainSpacesAndParentheses() {
        String stat = "42 (a) b (c) S 2 1 1 0 -1 64 77 0 0 0 250 125 0 0 20 0 1 0 9 0 0";

        assertThat(ThreadTimes.times(ProcFiles.Stat.parse(stat))).isEqualTo(new Times("a) b (c", 2.5, 1.25));
        assertThat(ProcFiles.Stat.parse(stat).parent()).isEqualTo(2);
    }

    @Test
    void processCountersAreSummed() {
        KernelCounters before = KernelCounters.parse(List.of("syscw: 3", "nr_free_pages 9"));
        KernelCounters after = KernelCounters.parse(List.of(
                "rchar: 10",
                "syscw: 4",
                "write_bytes: 7",
                "rchar: 1",
                "syscw: 5",
                "pgalloc_dma 2",
                "pgalloc_normal 40"));

        assertThat(after.since(before).counts())
                .containsOnly(
                        Map.entry("bytesRead", 11L), Map.entry("writeCalls", 6L), Map.entry("pagesAllocated", 42L));
    }

    @Test
    void parsedFramesHaveTheirCodeKind() {
        SampledStack stack = SampledStack.parse("[my thread tid=12];java/lang/Thread.run_[0];writev;vfs_write_[k] 7");

        assertThat(stack.thread()).isEqualTo("my thread");
        assertThat(stack.threadId()).isEqualTo(12);
        assertThat(stack.samples()).isEqualTo(7);
        assertThat(stack.frames())
                .containsExactly(
                        new SampledStack.Frame("vfs_write", SampledStack.Kind.KERNEL),
                        new SampledStack.Frame("writev", SampledStack.Kind.NATIVE),
                        new SampledStack.Frame("java.lang.Thread.run", SampledStack.Kind.COLD));
        assertThat(stack.inKernel()).isTrue();
        assertThat(stack.cold()).isFalse();
        assertThatThrownBy(() -> SampledStack.parse("nothing")).hasMessageContaining("nothing");
    }

    @Test
    void tableShowsMedianAndRangePerBroker() {
        List<Measurement> all = List.of(
                measurement("braid", 1, 4),
                measurement("kafka", 1, 9),
                measurement("braid", 2, 2),
                measurement("braid", 3, 3));

        String text = CpuBreakdownText.of(all);

        assertThat(text)
                .containsPattern("(?m)^ +Braid, warm +Kafka, warm$")
                .containsPattern("(?m)^copy +3\\.00 \\(2\\.00-4\\.00\\) +9\\.00$")
                .containsPattern("(?m)^all +3\\.00 \\(2\\.00-4\\.00\\) +9\\.00$")
                .contains("  copy 3.00, -6.00 compared with Kafka\n    3.000  generic_perform_write < io.braid.A.a\n");
        Map<String, Object> line = ResultLine.parse(all.get(0).line().text());
        assertThat(line)
                .containsEntry("load", "produce")
                .containsEntry("state", "warm")
                .containsEntry("writeCallsPerMb", 5.0);
        assertThat((List<?>) line.get("partSecondsPerGb")).hasSameSizeAs((List<?>) line.get("parts"));
    }

    private static Measurement measurement(String broker, int round, double copySeconds) {
        CpuBreakdown account = new CpuBreakdown();
        account.add(
                times(new Times("java", 0, copySeconds), Map.of(1L, new Times("x", 0, copySeconds))),
                stacks("[x tid=1];io/braid/A.a_[j];generic_perform_write_[k] 1"));
        UsageWindow.Usage usage = new UsageWindow.Usage(1, copySeconds, 1, copySeconds + 1, 1, 1);
        return new Measurement(
                broker,
                Load.PRODUCE,
                true,
                round,
                1_000_000_000,
                2,
                new SamplingWindow.Used(account, usage, 0.5, new KernelCounters(Map.of("writeCalls", 5_000L))));
    }
}
