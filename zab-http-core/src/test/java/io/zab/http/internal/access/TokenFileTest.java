package io.zab.http.internal.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.zab.embedded.internal.client.TokenText;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenFileTest {
    private static final String A = "secret-aaaaaaaaaaaaaaaa";
    private static final String B = "secret-bbbbbbbbbbbbbbbb";

    @TempDir
    Path directory;

    private Path write(String text) throws IOException {
        return Files.writeString(
                directory.resolve("tokens"), text.replace("$A", A).replace("$B", B));
    }

    private void change(TokenFile file, String text) throws IOException {
        write(text);
        file.reload();
        file.reload();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$A read,write",
                "\uFEFF$A read, write\r\n\r\n",
                "# $B admin\r  $A\tREAD Write # admin\r",
                ";$B admin\n//$B admin\n\"$A\",\"read,write\" # not; admin\n",
                "\u201C$A\u201D:\u00A0read\u200B,write"
            })
    void readsFilesAsPeopleSaveThem(String text) throws IOException {
        Tokens tokens = new TokenFile(write(text), "--http-tokens").tokens();

        assertThat(tokens.size()).isOne();
        assertThat(tokens.rightsOf(A)).containsExactly(Right.READ, Right.WRITE);
        assertThat(tokens.rightsOf(A.substring(0, 20))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void readsUtf16(String charset) throws IOException {
        Path file = Files.writeString(directory.resolve("t"), "\uFEFF" + A + " admin\r\n", Charset.forName(charset));

        assertThat(new TokenFile(file, "--http-tokens").tokens().rightsOf(A)).containsExactly(Right.ADMIN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# none", "$A", "$A raed", "read $A", "secret read", "$A $B read", "$A read\n$A admin"})
    void refusesToStartWithoutQuotingTheFile(String text) {
        assertThatIOException()
                .isThrownBy(() -> new TokenFile(write(text), "--http-tokens"))
                .withMessageMatching(".*(line [12]|holds no token).*")
                .withMessageNotContaining("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"$B read ;admin", "$B read; admin", "$B;admin", "$B client ns=a ; ns=b"})
    void lineWithASemicolonAfterItsTokenGrantsNothing(String line) throws IOException {
        assertThatIOException()
                .isThrownBy(() -> new TokenFile(write(line), "--http-tokens"))
                .withMessageContaining("line 1 has a semicolon")
                .withMessageNotContaining("secret");

        TokenFile file = new TokenFile(write("$A read"), "--http-tokens");
        change(file, "$A read\n" + line);
        assertThat(file.tokens().rightsOf(A)).containsExactly(Right.READ);
        assertThat(file.tokens().rightsOf(B)).isEmpty();
        assertThat(file.tokens().clientRightsOf(B)).isNull();
    }

    @Test
    void codePageIsRefusedOnlyOutsideComments() throws IOException {
        Path file = directory.resolve("t");
        Files.writeString(file, A + " read # f\u00FCr\n", StandardCharsets.ISO_8859_1);
        assertThat(new TokenFile(file, "--http-tokens").tokens().rightsOf(A)).containsExactly(Right.READ);

        Files.writeString(file, A + "\u00A0read\n", StandardCharsets.ISO_8859_1);
        assertThatIOException()
                .isThrownBy(() -> new TokenFile(file, "--http-tokens"))
                .withMessageContaining("UTF-8");
    }

    @Test
    void tokenGivenAsPathIsNotQuoted() {
        assertThatIOException()
                .isThrownBy(() -> new TokenFile(directory.resolve(A), "--http-tokens"))
                .withMessageContaining("does not exist")
                .withMessageNotContaining("secret");
    }

    @Test
    void invalidLineNeitherKeepsARemovedTokenNorLocksOutOthers() throws IOException {
        TokenFile file = new TokenFile(write("$A read\n$B admin"), "--http-tokens");

        change(file, "$A read\nmistake");

        assertThat(file.tokens().rightsOf(A)).containsExactly(Right.READ);
        assertThat(file.tokens().rightsOf(B)).isEmpty();
        assertThat(file.error()).contains("line 2");
    }

    @Test
    void emptiedFileRevokesEveryTokenUntilItIsFixed() throws IOException {
        TokenFile file = new TokenFile(write("$A read"), "--http-tokens");

        change(file, "");
        assertThat(file.tokens().size()).isZero();
        assertThat(file.error()).contains("holds no token");

        change(file, "$B write");
        assertThat(file.tokens().rightsOf(B)).containsExactly(Right.WRITE);
        assertThat(file.error()).isNull();
    }

    @Test
    void halfWrittenOrMissingFileKeepsTheTokens() throws IOException {
        TokenFile file = new TokenFile(write("$A read"), "--http-tokens");

        Path path = write("");
        file.reload();
        Files.delete(path);
        file.reload();
        file.reload();

        assertThat(file.tokens().rightsOf(A)).containsExactly(Right.READ);
        assertThat(file.error()).contains("does not exist");
    }

    @Test
    void clientFileHoldsExactlyOneToken() {
        assertThat(TokenText.single("\uFEFF# mine\r\n" + A + " read\r\n")).isEqualTo(A);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TokenText.single(A + "\n" + B))
                .withMessageNotContaining("secret");
    }

    @Test
    void rightForARecordGrantsNothingElse() {
        Tokens tokens = new Tokens(A + ": \"Record=Shop.eu:READ\", record=*:write\n" + B + ":read:write");

        assertThat(tokens.problem()).isNull();
        assertThat(tokens.rightsOf(A)).isEmpty();
        assertThat(tokens.find(A).records()).containsOnly("Shop.eu:read", "*:write");
        assertThat(tokens.rightsOf(B)).containsExactly(Right.READ, Right.WRITE);
    }

    @Test
    void mistypedRightForARecordGrantsNothing() {
        for (String rights :
                List.of("record=a", "record=a read", "record=a: read", "record=:read", "record=a:read:write")) {
            Tokens tokens = new Tokens(A + " " + rights);

            assertThat(tokens.problem()).as(rights).contains("record=NAME:read");
            assertThat(tokens.find(A)).as(rights).isNull();
        }
    }
}
