package io.braid.broker.archive.online;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.image.config.RestoreSpec;
import io.braid.image.config.TopicScope;
import java.util.List;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoreAccessTest {
    @ParameterizedTest
    @CsvSource({
        "b, READ TOPIC a",
        "b, WRITE TOPIC b",
        "b, CREATE TOPIC b",
        "b, READ GROUP",
        "a, ALTER_CONFIGS TOPIC a",
        "a, READ GROUP"
    })
    void eachPermissionIsRequired(String target, String denied) {
        var spec = new RestoreSpec(
                TopicScope.prefix("a"), target, List.of(1), target.equals("b"), RestoreSpec.OnConflict.FAIL);

        allowingAllBut("DELETE TOPIC " + target).requireStart(spec);

        assertThatThrownBy(() -> allowingAllBut(denied).requireStart(spec)).isInstanceOf(AuthorizationException.class);
    }

    private static RestoreAccess allowingAllBut(String denied) {
        return new RestoreAccess(
                (caller, operation, type, name) -> type != ResourceType.CLUSTER
                        && !(operation + " " + type + " " + name).strip().equals(denied),
                null);
    }
}
