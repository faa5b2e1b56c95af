package io.braid.broker.config.value;

import io.braid.image.TopicImage;

/** The format in which a view returns its records: the values of {@code view.records}. */
public enum ViewRecords {
    /** Records are repacked into new batches, with headers that identify their source. */
    WITH_SOURCE("with-source"),
    /** Records stay in the batches in which they were produced. */
    AS_STORED("as-stored");

    public static final String KEY = "view.records";

    private final String value;

    ViewRecords(String value) {
        this.value = value;
    }

    public String value() {
        return value;
    }

    public static ViewRecords of(TopicImage view) {
        return AS_STORED.value.equals(view.configs().get(KEY)) ? AS_STORED : WITH_SOURCE;
    }
}
