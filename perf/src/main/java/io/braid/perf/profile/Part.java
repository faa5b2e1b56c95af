package io.braid.perf.profile;

/** A category of broker CPU time, called a part in this package. The constants are in table order. */
enum Part {
    RECEIVE("receive"),
    CHECK("check"),
    COPY("copy"),
    PAGES("page allocation"),
    WRITE_BACK("write-back"),
    DELETION("deletion"),
    JIT("JIT"),
    GC("GC"),
    SEND("send"),
    WAKE_UPS("wake-ups"),
    REST("rest");

    private final String text;

    Part(String text) {
        this.text = text;
    }

    /** Returns the name used in tables and result lines. */
    String text() {
        return text;
    }
}
