package io.braid.image.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

class ConfigResourceTypeTest {
    @Test
    void everyTypeHasKafkasNumberOrItsRowInTheFormatPage() throws IOException {
        String page = Files.readString(Path.of("../docs/internals/on-disk-format.md"));

        assertThat(Pattern.compile("(?m)^\\| (1\\d\\d) \\| `([A-Z_]+)` \\|")
                        .matcher(page)
                        .results()
                        .map(row -> row.group(1) + " " + row.group(2)))
                .containsExactlyElementsOf(Arrays.stream(ConfigResourceType.values())
                        .filter(type ->
                                !ConfigResource.Type.forId(type.id()).name().equals(type.name()))
                        .map(type -> type.id() + " " + type.name())
                        .toList());
    }

    @Test
    void numbersAreUnique() {
        assertThat(ConfigResourceType.values())
                .extracting(ConfigResourceType::id)
                .doesNotHaveDuplicates();
    }
}
