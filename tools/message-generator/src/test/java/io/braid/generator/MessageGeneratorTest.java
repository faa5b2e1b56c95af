package io.braid.generator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests errors and repeated builds. MessageFixturesTest runs the generated code. */
class MessageGeneratorTest {
    @TempDir
    Path input;

    @TempDir
    Path output;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "message A {;float x;}|3: unknown type float",
                "message A {;varint;}|3: expected a field",
                "message A {;varint x|2: the closing brace is missing",
                "message A {;new(x);}|3: A has no field x",
                "message A {};record A {}|3: A is already declared",
                "message A {;varint x;tagged x.y;}|4: x is not a list of records",
                "record A {;tagged varint x;}|3: only a concrete message can have tagged fields",
                "enum A as int8 {;X;}|3: expected a constant with its code",
                "custom B;message A {;B b;}|4: B has no default value",
                "union U \"u\" {;case 1 A {;run: x();};}|4: unknown method run",
                "union U \"u\" {;case 1 A {;version 1 {;};};}|4: expected version 0",
                "union U \"u\" {;case 1 A {;version 0 {;bool x;};};}|5: A has no field x",
                "local record A {;Path x;static of();}|3: Path has no encoding or default value",
                "api Apis.PING = 1|2: unknown catalog Apis",
                "struct A {}|2: expected a message, record, union, enum or custom type"
            })
    void anErrorNamesItsLine(String lines, String error) {
        assertThatThrownBy(() -> generate(lines)).hasMessageStartingWith("Test.schema:" + error);
    }

    @Test
    void aStrictRecordRejectsNullAndComparesBytesByContent() throws IOException {
        generate("strict record A {;string name;bytes data;}");

        assertThat(source("A"))
                .content()
                .containsSubsequence("requireNonNull(name)", "deepEquals(this.data, that.data)", "Objects.hash(name)");
    }

    @Test
    void aFlexibleRecordEndsWithTaggedFields() throws IOException {
        generate("record A {;varint x;flexible;}");

        assertThat(source("TestCodecs"))
                .content()
                .containsSubsequence("writeVarint", "writeNoTaggedFields", "readVarint", "skipTaggedFields");
    }

    @Test
    void aSecondBuildRewritesOnlyChangedClassesAndDeletesObsoleteOnes() throws IOException {
        generate("message Kept {};message Changed {};message Removed {}");
        FileTime earlier = FileTime.fromMillis(1_000_000);
        Files.setLastModifiedTime(source("Kept"), earlier);

        generate("message Kept {};message Changed {;varint count // The count.;}");

        assertThat(Files.getLastModifiedTime(source("Kept"))).isEqualTo(earlier);
        assertThat(source("Changed")).content().containsSubsequence("* The count.", "public int count()");
        assertThat(source("Removed")).doesNotExist();
    }

    @Test
    void anOlderSenderMayOmitLaterTaggedFields() throws IOException {
        generate("message A {;tagged bool first;tagged varint second;}");

        assertThat(source("A"))
                .content()
                .containsIgnoringWhitespaces("if (in.remaining() > 0) { this.second = in.readVarint(); }");
    }

    @Test
    void aCatalogRegistersItsApis() throws IOException {
        generate("catalog Apis {};api Apis.LIST_ALL = 1;unordered api Apis.END = 2 as Stop: Ask, Reply(key)");

        assertThat(source("Apis"))
                .content()
                .contains(
                        "short LIST_ALL = 1;",
                        "vendor(LIST_ALL, \"ListAll\", ListAllRequest::new, ListAllResponse::new)",
                        "vendorInAnyOrder(END, \"Stop\", Ask::new, () -> new Reply(END))");
    }

    private void generate(String lines) throws IOException {
        Files.writeString(input.resolve("Test.schema"), "package test\n" + lines.replace(';', '\n'));
        MessageGenerator.generate(input, output);
    }

    private Path source(String name) {
        return output.resolve("test/" + name + ".java");
    }
}
