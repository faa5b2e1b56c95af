package io.braid.perf.measure;

import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options common to the produce and consume workloads; a picocli mixin. */
public final class LoadOptions {
    @Mixin
    private BrokerOptions cluster = new BrokerOptions();

    @Option(names = "--client", paramLabel = "kafka|braid", description = "Client library: kafka-clients or Braid's.")
    private String client = "kafka";

    @Option(names = "--size", description = "Value size in bytes.")
    private int size = 1024;

    @Option(
            names = "--partitions",
            paramLabel = "N,...",
            split = ",",
            defaultValue = "16",
            description = "Partition counts, one run each.")
    private List<Integer> partitions;

    @Option(
            names = "--per-topic",
            paramLabel = "N",
            description = "Partitions per topic; 0 uses a single topic. Apache Kafka rejects 10,000.")
    private int perTopic;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Replication factor; min.insync.replicas is one less, but at least 1.")
    private int replicas = 1;

    @Option(names = "--seconds", description = "Measurement time.")
    private int seconds = 15;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Warm-up time before each measurement. With replication, brokers need 45 to 60 s for JIT"
                    + " compilation.")
    private int warmUpSeconds = 5;

    @Option(names = "--reps", paramLabel = "N", description = "Repetitions.")
    private int reps = 1;

    @Option(names = "--rate", paramLabel = "N", description = "Records per second; 0 means unlimited.")
    private int rate;

    @Option(names = "--topic", paramLabel = "NAME", description = "Topic name prefix (default: perf and a run id).")
    private Optional<String> topic = Optional.empty();

    @Option(names = "--keep", description = "Keep the topics after the run.")
    private boolean keep;

    /**
     * Validates the options.
     *
     * @throws ParameterException if an option is out of range
     */
    public void validate(CommandSpec command) {
        try {
            ClientKind.parse(client);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage(), e);
        }
        require(command, size >= RecordValues.MIN_BYTES, "--size must be at least " + RecordValues.MIN_BYTES);
        require(command, partitions.stream().allMatch(n -> n >= 1), "--partitions must be at least 1");
        require(command, perTopic >= 0 && replicas >= 1, "--per-topic must be at least 0, and --replicas at least 1");
        require(command, seconds >= 1 && warmUpSeconds >= 0, "--seconds must be at least 1, and --warm-up at least 0");
        require(command, reps >= 1 && rate >= 0, "--reps must be at least 1, and --rate at least 0");
    }

    private static void require(CommandSpec command, boolean good, String otherwise) {
        if (!good) {
            throw new ParameterException(command.commandLine(), otherwise);
        }
    }

    public Brokers brokers() {
        return cluster.brokers();
    }

    public ClientKind client() {
        return ClientKind.parse(client);
    }

    public BrokerOptions cluster() {
        return cluster;
    }

    public List<Long> pids() {
        return cluster.pids();
    }

    public int size() {
        return size;
    }

    public List<Integer> partitions() {
        return partitions;
    }

    /** Returns the number of partitions per topic, capped at the total. */
    public int perTopic(int partitionsOfAll) {
        return perTopic == 0 ? partitionsOfAll : Math.min(perTopic, partitionsOfAll);
    }

    public int replicas() {
        return replicas;
    }

    public int seconds() {
        return seconds;
    }

    public int warmUpSeconds() {
        return warmUpSeconds;
    }

    public int reps() {
        return reps;
    }

    /** Returns the records per second, or 0 for unlimited. */
    public int rate() {
        return rate;
    }

    /** Sets the rate if the user gave none, for workloads that need one. Call before {@link #rate}. */
    public void setDefaultRate(int recordsPerSecond) {
        rate = rate == 0 ? recordsPerSecond : rate;
    }

    public Optional<String> topic() {
        return topic;
    }

    /** Returns the arguments that tell a child process the client library, record size and topics to use. */
    public List<String> childArguments(LoadTopics topics) {
        return List.of(
                "--client",
                client().text(),
                "--size",
                Integer.toString(size()),
                "--topic",
                topics.prefix(),
                "--partitions",
                Integer.toString(topics.partitions()),
                "--per-topic",
                Integer.toString(topics.perTopic()));
    }

    /** Returns, in the child process, the topics passed by {@link #childArguments}. */
    public LoadTopics topicsFromArguments() {
        int all = partitions().get(0);
        return new LoadTopics(topic().orElseThrow(), all, perTopic(all), replicas());
    }

    public boolean keep() {
        return keep;
    }
}
