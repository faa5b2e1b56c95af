package io.braid.perf.report;

import io.braid.perf.measure.Named;

/** The broker implementation that a result belongs to. */
enum Side implements Named {
    BRAID("Braid"),
    KAFKA("Apache Kafka");

    final String title;

    Side(String title) {
        this.title = title;
    }

    /** Returns whether the result is for this broker, with either client. */
    boolean is(Result result) {
        return result.broker().equals(text());
    }
}
