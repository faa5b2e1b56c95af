package io.braid.simulation.run;

/** One simulation JVM for all tests, because its start costs as much as several runs. It exits with the tests' JVM. */
final class SharedSimulator {
    static final Simulator SIMULATOR = new Simulator();

    private SharedSimulator() {}
}
