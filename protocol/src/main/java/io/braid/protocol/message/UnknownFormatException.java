package io.braid.protocol.message;

/** Thrown for a type or version that a newer release wrote. This release must not continue. */
public final class UnknownFormatException extends MalformedException {
    private static final long serialVersionUID = 1L;

    public UnknownFormatException(String description, int type, int version) {
        super("the metadata contains a " + description + " of type " + type + " version " + version
                + ", which this release does not support: it was written by a newer release");
    }
}
