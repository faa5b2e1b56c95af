package io.braid.perf.report;

/** The broker implementation that a result belongs to. */
enum Side {
    BRAID("Braid"),
    KAFKA("Apache Kafka");

    private final String title;

    Side(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    /** Returns the name used in result lines. */
    String broker() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }

    /** Returns whether the result is for this broker, with either client. */
    boolean is(Result result) {
        return result.broker().equals(broker());
    }
}
