package io.braid.broker.config;

import io.braid.image.TopicImage;

/** How a view gives its records: the values of {@code view.records}. */
public enum ViewRecords {
    /** Packed into batches of its own, with headers that say where each comes from. */
    WITH_SOURCE("with-source"),
    /** In the batches in which they were sent. */
    AS_STORED("as-stored");

    /** The setting's name. */
    public static final String KEY = "view.records";

    private final String value;

    ViewRecords(String value) {
        this.value = value;
    }

    /** In settings. */
    public String value() {
        return value;
    }

    public static ViewRecords of(TopicImage view) {
        return AS_STORED.value.equals(view.configs().get(KEY)) ? AS_STORED : WITH_SOURCE;
    }
}
