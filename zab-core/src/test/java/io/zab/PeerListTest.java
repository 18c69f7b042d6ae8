package io.zab;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class PeerListTest {
    private final List<String> problems = new ArrayList<>();

    @Test
    void parsesHostNamesAndIpv4AndIpv6Addresses() {
        SortedMap<PeerId, PeerAddress> peers =
                PeerList.parse("3=[fd00::3]:7403, 1=10.0.0.1:7401 ,2=host-2.local:7402", problems);

        assertThat(problems).isEmpty();
        assertThat(peers.values())
                .containsExactly(
                        new PeerAddress(PeerId.of(1), "10.0.0.1", 7401),
                        new PeerAddress(PeerId.of(2), "host-2.local", 7402),
                        new PeerAddress(PeerId.of(3), "fd00::3", 7403));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''            | is empty",
                "1=a:1,,3=c:1  | has an empty entry",
                "',1=a:1'      | has an empty entry",
                "',;'          | is empty",
                "\"1=a:1      | unmatched quote",
                "1=a:1 # first | has a comment",
                "server.1=a:1  | ZooKeeper",
                "1=a:2888:3888 | ZooKeeper",
                "1=[::1]:2888:3888:observer | ZooKeeper",
                "1=${HOST}:1   | unexpanded variable \"${HOST}\"",
                "1=a:$PORT     | unexpanded variable \"$PORT\"",
                "1=%HOST%:1    | unexpanded variable \"%HOST%\"",
                "1=a:1/2=b:1   | separate the peers with commas",
                "1=a:1 b:1     | more than one colon. Write each peer",
                "1=[10.0.0.1:2888]:3888 | Only an IPv6 address goes in brackets",
                "1=fd00::3     | has no port",
                "1=a:99999999999 | port 99999999999; ports range",
                "1=a\u001Bb:1 | host \"a\\u001Bb\"",
                "1=a:1,2=A:1   | has the same address as peer 1",
                "a:1           | has no \"=\"",
                "x=a:1         | id \"x\", which is not a number",
                "=a:1          | id \"\", which is not a number",
                "0=a:1         | id 0; ids range from 1 to 65535",
                "65536=a:1     | id 65536; ids range from 1 to 65535",
                "1=a           | has no port",
                "1=a:          | port \"\", which is not a number",
                "1=a:http      | port \"http\", which is not a number",
                "1=a:0         | port 0; ports range from 1 to 65535",
                "1=a:65536     | port 65536; ports range from 1 to 65535",
                "1=:1          | has no host",
                "1=[]:1        | has no host",
                "1=fd00::3:74  | put an IPv6 address in brackets, [fd00::3]:74",
                "1=[fd00::3]   | has no port after the brackets",
                "1=[fd00::3:1  | has no port after the brackets",
                "1=[name]:1    | not a valid host name or IP address",
                "1=http://a:1  | remove \"http://\"",
                "1=a b:1       | not a valid host name or IP address",
                "1=a:1,1=b:1   | has id 1, which is already used by \"1=a:1\"",
                "1=a:1,2=a:1   | has the same address as peer 1",
            })
    void errorMessageIncludesTheInvalidValue(String text, String expected) {
        PeerList.parse(text, problems);

        assertThat(problems).hasSize(1).first().asString().contains(expected);
    }

    @Test
    void reportsAllErrorsTogether() {
        PeerList.parse("1=a:1,x=b:2,2=c,3=d:0,1=e:5", problems);

        assertThat(problems).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1=a:1,2=[::2]:2,",
                "1=a:1; 2=[::2]:2;",
                "1=a:1 2=[::2]:2",
                "1 = a:1\t2 = [::2]:2",
                "1=a:1\r\n\r\n2=[::2]:2\r\n",
                "1=a:1,\n  2=[::2]:2,\n",
                "\uFEFF1=a:1,\u00A02=[::2]:2\u200B",
                "\"1=a:1,2=[::2]:2\"\r",
                "'1=a:1' '2=[::2]:2'",
                "\u201C1=a:1,2=[::2]:2\u201D",
                "[\"1=a:1\", \"2=[::2]:2\"]",
                "{1=a:1, 2=[::2]:2}",
                "1@a:1,2@[::2]:2",
                "01 =\n a:+1 , +2= [::2]:02"
            })
    void acceptsCommonSeparatorsQuotesAndInvisibleCharacters(String text) {
        assertThat(PeerList.parse(text, problems).values()).containsExactly(peer(1, "a", 1), peer(2, "::2", 2));
        assertThat(problems).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "my_service",
                "Node-1.Example.",
                "server.example",
                "10.1",
                "b\u00FCro",
                "::",
                "fe80::1%eth0.5",
                "::ffff:10.0.0.1",
                "1:2:3:4:5:6:7:8",
                "0:0:0:0:0:FFFF:10.0.0.1"
            })
    void keepsUnusualHostsUnchanged(String host) {
        PeerAddress address = peer(1, host, 7400);

        assertThat(PeerList.parse(address.toString(), problems).values()).containsExactly(address);
        assertThat(PeerList.check(List.of(address), problems).values()).containsExactly(address);
        assertThat(problems).isEmpty();
    }

    @Test
    void listInBracketsIsNotReadAsOnePeer() {
        assertThat(PeerList.parse("1=[a:1;2=b:2;3=c]:3", problems)).doesNotContainKey(PeerId.of(1));
        assertThat(problems).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1=a:1\n;2=b:2\n3=c:3",
                "1=a:1\r\n  ; 2 = b:2\r\n3=c:3",
                "1=a:1 ;2=b:2 3=c:3",
                "1=a:1,3=c:3\n;'2@b:2'"
            })
    void readsAnEntryAfterASemicolonCommentAndWarnsOnce(String text) {
        assertThat(warningsFor(text)).singleElement().asString().contains("WARN", "id 2 starts with", "read as a peer");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"1=a:1;2=b:2;3=c:3", "1=a:1 ; 2=b:2; 3=c:3", "1=a:1;\n2=b:2;\n3=c:3;\n", "'1=a:1';'2=b:2';3=c:3"
            })
    void doesNotWarnOfSemicolonsBetweenEntries(String text) {
        assertThat(warningsFor(text)).isEmpty();
    }

    private List<ILoggingEvent> warningsFor(String threePeers) {
        Logger logger = (Logger) LoggerFactory.getLogger(PeerList.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            assertThat(PeerList.parse(threePeers, problems)).hasSize(3);
        } finally {
            logger.detachAppender(lines);
        }
        assertThat(problems).isEmpty();
        return lines.list;
    }

    private static PeerAddress peer(int id, String host, int port) {
        return new PeerAddress(PeerId.of(id), host, port);
    }
}
