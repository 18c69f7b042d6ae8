package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.page.Browser;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a restored node with tokens from a browser: its page, and the JavaScript example of the API's reference. */
@Tag("long")
class TokenPageTest {
    private static final String NODE = "--id 1 --peers 1=127.0.0.1:7401 --http 8081 ";
    private static final String TOKEN = "0123456789abcdef";

    @Test
    void pageAsksForATokenAndExampleKeepsEveryDigit(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("tokens"), TOKEN + " read,write\n" + TOKEN + "w write");
        try (Browser browser = new Browser();
                LocalShell shell = new LocalShell(directory)) {
            shell.node(NODE + "--data old");
            Object zxid = shell.json("backup --out backup --server 8081").get("zxid");
            shell.stopAll();
            shell.run(0, "restore --from backup --data new --name new --id 1 --accept-loss-after " + zxid);
            shell.node(NODE + "--data new --name new --http-tokens tokens");
            URI page = URI.create("http://127.0.0.1:" + shell.port(8081));

            browser.open(page);
            browser.awaitText("#summary", "Token needed");
            browser.screenshot("token-needed");
            enter(browser, "wrong");
            browser.awaitText("#sign-in", "does not know");
            enter(browser, TOKEN + "w");
            browser.awaitText("#sign-in", "lacks the right");
            enter(browser, " " + TOKEN + "\u200B");
            browser.awaitText("#subject", "node 1 of cluster new");
            browser.open(page);
            browser.awaitText("#subject", "node 1 of cluster new");

            String example = Files.readString(Path.of("../docs/reference/http-api.md"))
                    .split("```js", 2)[1]
                    .split("```", 2)[0];
            assertThat(browser.run(
                            "return (async (node, headers) => {" + example
                                    + "return isNewer && first.revision > 2 ** 53;"
                                    + "})(location.origin, {Authorization: 'Bearer ' + arguments[0]});",
                            TOKEN))
                    .isEqualTo(true);
        }
    }

    private static void enter(Browser browser, String token) {
        browser.run("document.getElementById('token').value = arguments[0];", token);
        browser.click("#sign-in button");
    }
}
