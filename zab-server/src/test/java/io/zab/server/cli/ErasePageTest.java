package io.zab.server.cli;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual's steps to erase deleted data, and searches all files for it. */
@Tag("long")
@Timeout(600)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the page shows Unix commands")
class ErasePageTest {
    private static final String PAGE = "operate/recover.md";
    private static final String SECRET = "ada@example.com";
    private static final String SEARCH = "grep -RlF " + SECRET + " /var/lib/zab/data";

    @TempDir
    Path directory;

    private static void writeAndDelete(DocumentedServers servers) throws Exception {
        servers.expect(1, "zab put greeting hello", "1:1");
        servers.expect(1, "zab put customer " + SECRET, "1:1");
        servers.expect(1, "zab queue offer mails " + SECRET, "...");
        servers.expect(1, "zab snapshot", "...");
        servers.expect(1, "zab delete customer", "1:1");
        servers.expect(1, "zab queue purge mails --yes", "1");
    }

    private static void erase(DocumentedServers servers, List<Integer> ids) throws Exception {
        servers.followOn(1, PAGE, "**1. Delete", "**2. ");
        for (int id : ids) {
            servers.followOn(id, PAGE, "**2. [Restart", "**3. ");
        }
        for (int id : ids) {
            servers.followOn(id, PAGE, "**3. Once", "**4. ");
            servers.expect(id, "zab get greeting", "hello");
        }
    }

    @Test
    void dataOutlastsFourSnapshotsButNotTheDocumentedSteps() throws Exception {
        try (DocumentedServers servers = new DocumentedServers(directory)) {
            servers.followPage("operate/install.md");
            writeAndDelete(servers);
            for (int i = 0; i < 4; i++) {
                servers.expect(1, "zab snapshot", "...");
            }
            for (int id : List.of(1, 2, 3)) {
                servers.expect(id, SEARCH, "/var/lib/zab/data/log/...");
            }

            erase(servers, List.of(1, 2, 3));

            servers.expect(1, "grep -RlF " + SECRET + " " + directory, "");
        }
    }

    @Test
    void singleNodeErasesADeletedSettingOnceTheChangeLogHasDroppedIt() throws Exception {
        try (DocumentedServers servers = new DocumentedServers(directory)) {
            servers.edit(1, "zab.peers=1=zab-1:7400");
            servers.systemctl(1, "start");
            writeAndDelete(servers);
            servers.expect(1, "zab config put contact " + SECRET, "...");
            servers.expect(1, "zab config delete contact", "...");
            servers.expect(1, "zab backup --out early.backup", "...");
            servers.expect(1, "grep -lF " + SECRET + " early.backup", "early.backup");

            for (int i = 0; i < 100; i++) {
                servers.expect(1, "zab config put scratch " + "x".repeat(100_000), "...");
            }
            erase(servers, List.of(1));

            servers.expect(1, SEARCH, "");
        }
    }
}
