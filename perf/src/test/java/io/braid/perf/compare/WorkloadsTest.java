package io.braid.perf.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.perf.Main;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** Checks the comparison's commands against the tools' argument parsers. */
class WorkloadsTest {

    static Stream<BenchmarkSize> extents() {
        return Stream.of(BenchmarkSize.FULL, BenchmarkSize.QUICK, BenchmarkSize.TINY);
    }

    @Test
    void selectionsNameExistingWorkloads() {
        assertThat(workloads(BenchmarkSize.FULL)).extracting(Workload::name).containsAll(Workloads.CORE);
        assertThat(new Workloads(BenchmarkSize.FULL).regression().workloads()).hasSize(5);
    }

    @Test
    void longerRoundsKeepTheWarmUp() {
        assertThat(workloads(BenchmarkSize.FULL.withSeconds(60)))
                .filteredOn(one -> one.name().equals("produce-128k"))
                .flatExtracting(Workload::arguments)
                .containsSequence("--seconds", "60", "--warm-up", "12");
    }

    private static List<Workload> workloads(BenchmarkSize extent) {
        return new Workloads(extent)
                .sessions().stream()
                        .flatMap(session -> session.workloads().stream())
                        .toList();
    }

    @ParameterizedTest
    @MethodSource("extents")
    void everyCommandParses(BenchmarkSize extent) {
        CommandLine tools = Main.commandLine();
        for (Session session : Stream.concat(
                        new Workloads(extent).sessions().stream(), Stream.of(new Workloads(extent).regression()))
                .toList()) {
            List<String> nodes = session.nodes() == 0
                    ? List.of("--heap", "1g")
                    : List.of("--broker", "braid", "--bootstrap", "127.0.0.1:1", "--pid", "1,2");
            Stream.concat(
                            session.warmUp().stream(),
                            session.workloads().stream().map(Workload::arguments))
                    .forEach(arguments -> {
                        String[] all = Stream.of(arguments, nodes)
                                .flatMap(List::stream)
                                .toArray(String[]::new);
                        CommandLine.ParseResult parsed = tools.parseArgs(all);
                        assertThat(parsed.errors()).as("%s", arguments).isEmpty();
                    });
        }
    }

    @ParameterizedTest
    @MethodSource("extents")
    void workloadNamesAreUniquePerBroker(BenchmarkSize extent) {
        List<String> keys = workloads(extent).stream()
                .flatMap(one -> one.brokers().stream().map(broker -> one.name() + " " + broker))
                .toList();
        assertThat(keys).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @MethodSource("extents")
    void bothBrokersRunTheSameWorkloadsExceptForPartitionCounts(BenchmarkSize extent) {
        assertThat(workloads(extent).stream()
                        .filter(one -> one.brokers().size() == 1)
                        .map(Workload::name)
                        .distinct())
                .allMatch(name -> name.matches("view|topics|spread-1000+(-own-client)?|failover-beside-\\d+"));
    }

    @Test
    void publishedWorkloadsRunThreeRoundsOfThirtySecondsOnBothBrokers() {
        assertThat(BenchmarkSize.FULL.get("rounds")).isEqualTo(3);
        assertThat(workloads(BenchmarkSize.FULL))
                .filteredOn(one -> Workloads.PUBLISHED.contains(one.name()))
                .hasSameSizeAs(Workloads.PUBLISHED)
                .hasSizeLessThan(20) // The runner adds "start".
                .allMatch(one -> one.brokers().containsAll(Workload.BOTH))
                .filteredOn(one -> !one.name().equals("partitions")) // Times a fixed amount of work.
                .allMatch(one -> one.command().matches(".* --(seconds|after) 30( .*)?"));
    }
}
