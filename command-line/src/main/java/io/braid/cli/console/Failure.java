package io.braid.cli.console;

import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Formats exceptions as one-line messages. */
public final class Failure {

    /** The options of {@code braid acls} that select the resource of each authorization error. */
    private static final Map<Class<?>, String> DENIED_RESOURCES = Map.of(
            TopicAuthorizationException.class,
            "--topic NAME",
            GroupAuthorizationException.class,
            "--group NAME",
            TransactionalIdAuthorizationException.class,
            "--transactional-id NAME",
            ClusterAuthorizationException.class,
            "--cluster");

    private Failure() {}

    /** Returns the error without the exceptions that futures wrap around it. */
    public static Throwable root(Throwable error) {
        Throwable root = error;
        while ((root instanceof ExecutionException || root instanceof CompletionException) && root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    /** Returns whether the Kafka client rejected one of its properties. */
    static boolean isConfigError(Throwable error) {
        Throwable root = root(error);
        return root instanceof ConfigException || root.getCause() instanceof ConfigException;
    }

    public static String oneLine(Throwable error) {
        Throwable root = root(error);
        if (root instanceof TimeoutException) {
            return withFix(
                    "the broker did not respond in time: " + root.getMessage(),
                    "run 'braid health' to check the cluster");
        }
        if (root instanceof SecurityDisabledException) {
            return "ACLs are disabled because the brokers have no authorizer; set authorizer.class.name="
                    + "org.apache.kafka.metadata.authorizer.StandardAuthorizer and super.users on every node, and restart the nodes";
        }
        if (root instanceof NoSuchFileException) { // the message is only the file name
            return root.getMessage() + ": no such file or directory";
        }
        if (root instanceof AccessDeniedException) {
            return root.getMessage() + ": permission denied";
        }
        StringBuilder text =
                new StringBuilder(root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage());
        Throwable cause = root.getCause();
        if (cause != null && cause.getMessage() != null && text.indexOf(cause.getMessage()) < 0) {
            text.append(": ").append(cause.getMessage());
        }
        return fix(root).map(fix -> withFix(text.toString(), fix)).orElse(text.toString());
    }

    public static String ofTopic(String topic, Throwable error) {
        boolean missing = root(error) instanceof UnknownTopicOrPartitionException;
        return "topic " + topic + (missing ? " does not exist" : ": " + oneLine(error));
    }

    public static String ofGroup(String group, Throwable error) {
        Throwable cause = root(error);
        // The coordinator rejects a commit from outside a live group as if it came from an unknown member.
        if (cause instanceof GroupNotEmptyException || cause instanceof UnknownMemberIdException) {
            return "group " + group
                    + " has active members; stop its consumers first ('braid groups describe' shows their hosts)";
        }
        return "group " + group
                + (cause instanceof GroupIdNotFoundException ? " does not exist" : ": " + oneLine(error));
    }

    /** Appends a fix to a problem, which may end with a period. */
    public static String withFix(String problem, String fix) {
        return problem.replaceFirst("\\.$", "") + "; " + fix;
    }

    /** Returns the fix for Kafka errors whose messages name none. */
    private static Optional<String> fix(Throwable error) {
        String resource = DENIED_RESOURCES.get(error.getClass());
        if (resource != null) {
            return Optional.of(
                    "ask an administrator to run 'braid acls create USER --allow OPERATION " + resource + "'");
        }
        if (error instanceof UnsupportedVersionException) {
            return Optional.of("upgrade the brokers, then run 'braid features upgrade'");
        }
        if (error instanceof ThrottlingQuotaExceededException) {
            return Optional.of("try again later, or raise the quota with 'braid quotas set --mutations'");
        }
        return error instanceof TransactionalIdNotFoundException
                ? Optional.of("run 'braid transactions list' to see the known ids")
                : Optional.empty();
    }
}
