package io.braid.broker.tls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.security.spec.InvalidKeySpecException;
import java.util.List;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.EncryptionScheme;
import org.bouncycastle.asn1.pkcs.KeyDerivationFunc;
import org.bouncycastle.asn1.pkcs.PBES2Parameters;
import org.bouncycastle.asn1.pkcs.PBKDF2Params;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PemKeyTest {
    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC", "ENCRYPTED"})
    void malformedKeyIsRejected(String type) {
        ByteBuffer nested = ByteBuffer.allocate(600_000);
        while (nested.hasRemaining()) {
            nested.putShort((short) 0x3084).putInt(nested.remaining() - Integer.BYTES); // A SEQUENCE of the remainder.
        }
        for (byte[] key : List.of(new byte[0], new byte[] {0x30, 0}, new byte[] {0x30, 0x7F}, nested.array())) {
            assertRejected(type, key);
        }
    }

    @Test
    void excessiveIterationCountIsRejectedBeforeHashing() throws Exception {
        var parameters = new PBES2Parameters(
                new KeyDerivationFunc(
                        PKCSObjectIdentifiers.id_PBKDF2, new PBKDF2Params(new byte[8], Integer.MAX_VALUE)),
                new EncryptionScheme(NISTObjectIdentifiers.id_aes256_CBC, new DEROctetString(new byte[16])));
        var algorithm = new AlgorithmIdentifier(PKCSObjectIdentifiers.id_PBES2, parameters);

        assertRejected("ENCRYPTED", new EncryptedPrivateKeyInfo(algorithm, new byte[16]).getEncoded());
    }

    private static void assertRejected(String type, byte[] key) {
        assertThatThrownBy(() ->
                        PemKey.in(Certificates.pem(type + " PRIVATE KEY", key)).read("password"))
                .isInstanceOf(InvalidKeySpecException.class)
                .hasMessageStartingWith("the private key is corrupt");
    }
}
