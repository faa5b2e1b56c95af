package io.braid.perf.profile;

import io.braid.perf.measure.Named;

/** A category of broker CPU time, called a part in this package. The constants are in table order. */
enum Part implements Named {
    RECEIVE,
    CHECK,
    COPY,
    PAGES,
    WRITE_BACK,
    DELETION,
    JIT,
    GC,
    SEND,
    WAKE_UPS,
    REST;

    @Override
    public String text() {
        return this == PAGES ? "page allocation" : this == JIT || this == GC ? name() : Named.super.text();
    }
}
