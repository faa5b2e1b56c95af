package io.braid.broker.config;

import io.braid.broker.GeneratedPage;
import io.braid.broker.config.value.ConfigurationPage;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ConfigurationPageTest {

    @Test
    void pageMatchesTheKeyTables() throws IOException {
        GeneratedPage.check("reference/configuration.md", ConfigurationPage.text());
    }
}
