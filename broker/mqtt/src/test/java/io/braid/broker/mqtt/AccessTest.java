package io.braid.broker.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessTest {
    @ParameterizedTest
    @CsvSource({"'CN=d1,O=Acme', d1", "'O=Acme,cn=a\\,b', 'a,b'", "d1, d1", "O=Acme, O=Acme", "'CN=a,CN=b', 'CN=a,CN=b'"
    })
    void aDeviceIsNamedByItsOnlyCommonName(String subject, String name) {
        assertThat(Logins.commonName(subject)).isEqualTo(name);
    }

    @Test
    void ownersCannotReachEachOthersKeys() {
        assertThat(List.of(
                        Access.owner("token", "a:b", "c"),
                        Access.owner("token", "a", "b:c"),
                        Access.owner("token", "a", "b%3Ac"),
                        Access.owner("token", "a", "b/c")))
                .doesNotHaveDuplicates()
                .noneMatch(owner -> owner.contains("/"));
    }
}
