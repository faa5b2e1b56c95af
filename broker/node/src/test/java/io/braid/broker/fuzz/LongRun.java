package io.braid.broker.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The program behind {@code tests/fuzz.sh}: fuzzes for a given time, prints progress, and summarizes the distinct findings. */
final class LongRun implements Fuzzer.Pace {
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(20);
    private static final long MAX_DISK_MB = 2000;

    private final Path directory;
    private final Findings findings;
    private final Duration duration;
    private final double maxCasesPerSecond;
    private long startNs;
    private long cases;
    private Duration nextProgress = PROGRESS_INTERVAL;

    private LongRun(Path directory, Findings findings, Duration duration, double maxCasesPerSecond) {
        this.directory = directory;
        this.findings = findings;
        this.duration = duration;
        this.maxCasesPerSecond = maxCasesPerSecond;
    }

    /** Arguments: an empty directory, minutes, the seed, the first case number, and the maximum of cases per second (0 for none). */
    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]).toAbsolutePath();
        long seed = Long.parseLong(args[2]);
        Findings findings = new Findings(seed, System.out);
        LongRun run = new LongRun(
                directory,
                findings,
                Duration.ofSeconds((long) (60 * Double.parseDouble(args[1]))),
                Double.parseDouble(args[4]));
        Fuzzer fuzzer = new Fuzzer(directory, seed, findings);
        System.out.println("fuzzing seed=" + seed + " minutes=" + args[1]);
        try {
            fuzzer.run(Long.parseLong(args[3]), run);
        } catch (Exception e) {
            findings.add("the fuzzer failed", e);
        }
        System.out.println("accepted/sent: " + fuzzer.coverage());
        findings.summary().forEach(System.out::println);
        System.out.println((findings.distinct() == 0 ? "ok" : "FAIL") + ": seed=" + seed + " cases=" + run.cases
                + " findings=" + findings.distinct());
        System.exit(findings.distinct() == 0 ? 0 : 1);
    }

    @Override
    public boolean continues(long caseNumber, SteadyClient steady) throws IOException, InterruptedException {
        if (cases == 0) {
            startNs = System.nanoTime();
        }
        if (maxCasesPerSecond > 0) {
            TimeUnit.NANOSECONDS.sleep(startNs + (long) (cases * 1e9 / maxCasesPerSecond) - System.nanoTime());
        }
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNs);
        boolean over = elapsed.compareTo(duration) >= 0;
        if (over || elapsed.compareTo(nextProgress) >= 0) {
            nextProgress = elapsed.plus(PROGRESS_INTERVAL);
            long diskMb = diskMb();
            System.out.println("seconds=" + elapsed.toSeconds() + " case=" + caseNumber + " findings="
                    + findings.distinct() + " steady_records=" + steady.acknowledged() + " steady_slowest_ms="
                    + steady.slowestMs() + " disk_mb=" + diskMb);
            if (diskMb > MAX_DISK_MB) {
                findings.add(
                        "the node's directory exceeds " + MAX_DISK_MB + " MB although the fuzzer deletes its topics",
                        "");
                return false;
            }
        }
        cases += over ? 0 : 1;
        return !over;
    }

    /** Uses {@code du} because segment files are sparse. */
    private long diskMb() throws IOException {
        Process du = new ProcessBuilder("du", "-sm", directory.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (InputStream out = du.getInputStream()) {
            return Long.parseLong(new String(out.readAllBytes(), UTF_8).split("\\s", 2)[0]);
        }
    }
}
