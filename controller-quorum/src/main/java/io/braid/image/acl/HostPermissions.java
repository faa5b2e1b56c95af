package io.braid.image.acl;

import java.util.Objects;
import org.apache.kafka.common.acl.AclOperation;

/** The operations allowed and denied for one host pattern. Bit n stands for the operation with code n. */
public record HostPermissions(HostPattern host, int allowed, int denied) {
    private static final int ALL = bit(AclOperation.ALL);
    private static final int IMPLY_DESCRIBE = bit(AclOperation.DESCRIBE)
            | bit(AclOperation.READ)
            | bit(AclOperation.WRITE)
            | bit(AclOperation.DELETE)
            | bit(AclOperation.ALTER);
    private static final int IMPLY_DESCRIBE_CONFIGS =
            bit(AclOperation.DESCRIBE_CONFIGS) | bit(AclOperation.ALTER_CONFIGS);

    public HostPermissions {
        Objects.requireNonNull(host);
    }

    public static int bit(AclOperation operation) {
        return 1 << operation.code();
    }

    /** Returns whether the operation is denied. Implications between operations do not apply to denials. */
    public boolean denies(AclOperation operation) {
        return (denied & (ALL | bit(operation))) != 0;
    }

    /** Returns whether the operation, or one that implies it, is allowed. */
    public boolean allows(AclOperation operation) {
        int enough = ALL
                | switch (operation) {
                    case DESCRIBE -> IMPLY_DESCRIBE;
                    case DESCRIBE_CONFIGS -> IMPLY_DESCRIBE_CONFIGS;
                    default -> bit(operation);
                };
        return (allowed & enough) != 0;
    }

    /** Returns whether the operation or ALL is allowed explicitly. */
    boolean names(AclOperation operation) {
        return (allowed & (ALL | bit(operation))) != 0;
    }

    public boolean matches(byte[] address) {
        return host.matches(address);
    }

    boolean isEmpty() {
        return allowed == 0 && denied == 0;
    }
}
