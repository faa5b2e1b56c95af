package io.braid.containers;

import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Marks tests that need a Docker engine with the image that {@code deploy/docker/build.sh} builds. Without one, they
 * are skipped with an explanation, or fail if the environment has {@code BRAID_CONTAINERS=required}, as in CI.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(RequiresImage.Condition.class)
@interface RequiresImage {

    /**
     * Queries the Docker command line, because the client library would probe for engines in many places and wait for
     * some of them.
     */
    final class Condition implements ExecutionCondition {

        private static final int RESPONSE_TIMEOUT_S = 20;

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            if (imageIsThere()) {
                return ConditionEvaluationResult.enabled("found a Docker engine with " + Node.IMAGE);
            }
            String reason = "no Docker engine has the image " + Node.IMAGE + "; build it with deploy/docker/build.sh";
            if ("required".equals(System.getenv("BRAID_CONTAINERS"))) {
                throw new IllegalStateException(reason);
            }
            System.err.println("containers: skipped " + context.getDisplayName() + ": " + reason);
            return ConditionEvaluationResult.disabled(reason);
        }

        private static boolean imageIsThere() {
            try {
                Process docker = new ProcessBuilder("docker", "image", "inspect", Node.IMAGE)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
                if (!docker.waitFor(RESPONSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                    docker.destroyForcibly();
                    return false;
                }
                return docker.exitValue() == 0;
            } catch (IOException e) {
                return false;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
    }
}
