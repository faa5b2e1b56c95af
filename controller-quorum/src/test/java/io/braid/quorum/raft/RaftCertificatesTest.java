package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.quorum.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class RaftCertificatesTest {
    @TempDir
    Path directory;

    private long seconds = 1_000_000;

    @Test
    void certificateThatDoesNotMatchKeyIsIgnored() throws Exception {
        TlsFiles first = TestCertificates.create(directory, "first");
        TlsFiles second = TestCertificates.create(directory, "second");
        TlsFiles used = new TlsFiles(directory.resolve("key"), directory.resolve("certificate"), first.authority());
        replace(used.key(), first.key());
        replace(used.certificate(), first.certificate());
        RaftCertificates certificates = new RaftCertificates(used);
        assertThat(shown(certificates)).isEqualTo("CN=first");

        replace(used.certificate(), second.certificate());
        assertThat(shown(certificates)).isEqualTo("CN=first");

        replace(used.key(), second.key());
        assertThat(shown(certificates)).isEqualTo("CN=second");
    }

    private void replace(Path file, Path by) throws IOException {
        Files.copy(by, file, StandardCopyOption.REPLACE_EXISTING);
        Files.setLastModifiedTime(file, FileTime.fromMillis(1_000 * seconds++));
    }

    private static String shown(RaftCertificates certificates) {
        String alias = certificates.keys().chooseEngineServerAlias("EC", null, null);
        return certificates
                .keys()
                .getCertificateChain(alias)[0]
                .getSubjectX500Principal()
                .getName();
    }
}
