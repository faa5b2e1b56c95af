package io.braid.broker.schema.registry;

/** A rejected registry operation. The codes and the phrases that clients match follow Confluent's REST API. */
public final class RegistryException extends RuntimeException {
    public static final int INCOMPATIBLE = 409;
    public static final int DENIED = 40301;
    public static final int SUBJECT_NOT_FOUND = 40401;
    public static final int VERSION_NOT_FOUND = 40402;
    public static final int SCHEMA_NOT_FOUND = 40403;
    public static final int NO_SUBJECT_CONFIG = 40408;
    public static final int NO_SUBJECT_MODE = 40409;
    public static final int INVALID_SCHEMA = 42201;
    public static final int INVALID_VERSION = 42202;
    public static final int INVALID_COMPATIBILITY = 42203;
    public static final int INVALID_MODE = 42204;
    public static final int NOT_PERMITTED = 42205;

    /** The operation may have taken effect, and is safe to retry. */
    public static final int TIMED_OUT = 50002;

    private static final long serialVersionUID = 1;

    private final int code;

    public RegistryException(int code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    public static RegistryException invalidSchema(String reason) {
        return new RegistryException(INVALID_SCHEMA, "Invalid schema: " + reason);
    }

    /** Returns the {@code error_code}. */
    public int code() {
        return code;
    }

    public int httpStatus() {
        return code < 1000 ? code : code / 100;
    }
}
