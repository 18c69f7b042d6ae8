package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.testkit.transport.LinkEvent;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.LinkLoss;
import io.zab.transport.netty.keys.Certificates;
import io.zab.transport.netty.keys.KeyException;
import io.zab.transport.netty.keys.KeyFile;
import io.zab.transport.netty.keys.PeerTrust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests how running peers handle changes to their keys. */
@Tag("long")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
class TlsReloadTest {
    private static final TestAuthority OLD = new TestAuthority("old");
    private static final TestAuthority NEW = new TestAuthority("new");

    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    @TempDir
    Path directory;

    private static TestKey renewed(TestAuthority authority, int id) {
        return authority
                .requestFor(id)
                .valid(Duration.ofDays(-1), Duration.ofDays(500))
                .issue();
    }

    private void awaitInUse(int id, TestKey key) {
        Instant expiry = Certificates.notAfter(key.certificate());
        TlsPeers.await(
                "the new certificate", () -> expiry.equals(peers.security(id).certificateExpiry()));
    }

    private void awaitReloadError(int id, String text) {
        TlsPeers.await(
                text, () -> String.valueOf(peers.security(id).lastReloadError()).contains(text));
    }

    private X509Certificate presentedBy(int id) throws IOException {
        try (SSLSocket socket = peers.connect(id, OLD.peer(3).context(OLD, NEW))) {
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    /** Kubernetes writes a new directory and then swaps the link {@code ..data}, through which all files resolve. */
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void followsSwappedSymbolicLinksAndKeepsItsLinks() throws IOException {
        Path mount = directory.resolve("mount");
        OLD.peer(2).writePem(mount.resolve("..v1"), OLD);
        Files.createSymbolicLink(mount.resolve("..data"), Path.of("..v1"));
        for (String name : List.of("tls.crt", "tls.key", "ca.crt")) {
            Files.createSymbolicLink(mount.resolve(name), Path.of("..data", name));
        }
        TestPeer one = peers.open(1, OLD.peer(1).writePem(directory, OLD));
        TestPeer two =
                peers.open(2, Tls.pem(mount.resolve("tls.crt"), mount.resolve("tls.key"), mount.resolve("ca.crt")));
        TlsPeers.exchange(one, two);

        TestKey next = renewed(OLD, 2);
        next.writePem(mount.resolve("..v2"), OLD);
        Path link = Files.createSymbolicLink(mount.resolve("..data_tmp"), Path.of("..v2"));
        Files.move(link, mount.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);

        awaitInUse(2, next);
        assertThat(presentedBy(2)).isEqualTo(next.certificate());
        TlsPeers.exchange(one, two);
        assertThat(two.all(LinkEvent.Down.class)).isEmpty();
    }

    @Test
    void keepsTheOldKeysWhileTheNewFilesAreIncomplete() throws IOException {
        TestKey first = OLD.peer(2);
        TestKey next = renewed(OLD, 2);
        peers.open(2, first.writePem(directory, OLD));

        TestKey.write(directory.resolve("tls.crt"), next.chainPem().substring(0, 200));
        awaitReloadError(2, "tls.crt is incomplete");
        TestKey.write(directory.resolve("tls.crt"), next.chainPem());
        awaitReloadError(2, "matches no certificate");
        Files.delete(directory.resolve("tls.key"));
        awaitReloadError(2, "tls.key does not exist");

        assertThat(presentedBy(2)).isEqualTo(first.certificate());
        assertThat(peers.logged("matches no certificate"))
                .singleElement()
                .asString()
                .contains("WARN", "stays in use and expires at " + Certificates.notAfter(first.certificate()));

        TestKey.write(directory.resolve("tls.key"), next.keyPem());
        awaitInUse(2, next);
        TlsPeers.await("the error to clear", () -> peers.security(2).lastReloadError() == null);
    }

    @Test
    void rejectsAnotherPeersCertificateAndRecoversWhenTheOldFilesReturn() {
        TestKey first = OLD.peer(2);
        peers.open(2, first.writePem(directory, OLD));

        OLD.peer(1).writePem(directory, OLD);
        awaitReloadError(2, "must have the URI name zab://test/2");
        first.writePem(directory, OLD);

        TlsPeers.await("the error to clear", () -> peers.security(2).lastReloadError() == null);
        assertThat(peers.logged("reloaded")).isEmpty();
    }

    @Test
    void usesACertificateFromTheFutureOnceItIsValid() {
        peers.open(2, OLD.peer(2).writePem(directory, OLD));
        TestKey next = OLD.requestFor(2)
                .valid(Duration.ofSeconds(1), Duration.ofDays(500))
                .issue();

        next.writePem(directory, OLD);

        awaitInUse(2, next);
        assertThat(Instant.now()).isAfterOrEqualTo(Certificates.notBefore(next.certificate()));
    }

    @Test
    void pollsTheSupplierAndSurvivesItsExceptions() throws IOException {
        AtomicReference<SSLContext> context = new AtomicReference<>(OLD.peer(2).context(OLD));
        peers.open(2, Tls.context(() -> List.of(context.get()).get(0)));

        context.set(null);
        awaitReloadError(2, "threw java.lang.NullPointerException");
        TestKey next = renewed(OLD, 2);
        context.set(next.context(OLD));

        awaitInUse(2, next);
        assertThat(presentedBy(2)).isEqualTo(next.certificate());
    }

    @Test
    void closesOnlyTheLinksThatDependOnARemovedAuthority() {
        TestKey own = NEW.peer(2);
        TestPeer one = peers.open(1, OLD.peer(1).writePem(directory.resolve("1"), OLD, NEW));
        TestPeer two = peers.open(2, own.writePem(directory, OLD, NEW));
        TestPeer three = peers.open(3, NEW.intermediate("sub").peer(3).writePem(directory.resolve("3"), OLD, NEW));
        TlsPeers.exchange(one, two);
        TlsPeers.exchange(three, two);

        own.writePem(directory, NEW);

        LinkEvent.Down down = two.next(LinkEvent.Down.class);
        assertThat(down.loss()).isEqualTo(LinkLoss.BROKEN_HERE);
        assertThat(down.detail()).contains("\"CN=node-1\" from \"CN=old\" is no longer trusted");
        TlsPeers.reported(two, 1, "is not trusted");
        TlsPeers.exchange(three, two);
        assertThat(two.all(LinkEvent.Down.class)).hasSize(1);
    }

    @Test
    void removingAnAuthorityDoesNotCloseALinkWhoseCertificateExpiredSince() throws KeyException {
        TestKey expired = NEW.requestFor(1).expired().issue();
        PeerTrust trust =
                PeerTrust.authorities(List.of(NEW.certificate()), new KeyFile("trust file", directory, new byte[0]));

        assertThat(trust.wouldHaveTrusted(expired.chain(), Instant.now().minus(Duration.ofHours(36))))
                .isTrue();
        assertThat(trust.wouldHaveTrusted(expired.chain(), Instant.now())).isFalse();
    }

    @Test
    void aRemovedAuthorityCannotResumeASession() throws IOException {
        TestKey own = NEW.peer(2);
        TestPeer two = peers.open(2, own.writePem(directory, OLD, NEW));
        SSLContext client = OLD.peer(1).context(NEW);
        try (RawPeer one = new RawPeer(peers.connect(2, client))) {
            // Reading the hello also stores the session ticket in the client's context.
            one.link(TlsPeers.helloOf(1), 1);
            two.link(1);
            own.writePem(directory, NEW);
            two.next(LinkEvent.Down.class);
        }

        try (RawPeer one = new RawPeer(peers.connect(2, client))) {
            assertThatThrownBy(() -> one.link(TlsPeers.helloOf(1), 2)).isInstanceOf(IOException.class);
        }
        TlsPeers.reported(two, 0, "is not trusted");
    }

    @Test
    void warnsAtStartAndAfterAReloadThatTheCertificateExpiresSoon() {
        TestKey first = OLD.requestFor(2)
                .valid(Duration.ofDays(-300), Duration.ofDays(5))
                .issue();
        TestKey next = OLD.requestFor(2)
                .valid(Duration.ofDays(-300), Duration.ofDays(20))
                .issue();
        peers.open(2, first.writePem(directory, OLD));
        assertThat(peers.logged("WARN"))
                .singleElement()
                .asString()
                .contains("tls.crt", "\"CN=node-2\" expires at " + Certificates.notAfter(first.certificate()));

        next.writePem(directory, OLD);

        peers.awaitLogged("\"CN=node-2\" expires at " + Certificates.notAfter(next.certificate()));
    }
}
