package io.zab.zookeeper.protocol;

import io.zab.zookeeper.internal.auth.Digests;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.jspecify.annotations.Nullable;

/**
 * Chooses valid and invalid requests for a small subtree, so that they often meet. It leaves out the differences that
 * the compatibility table lists.
 */
final class RandomCalls {
    static final List<ACL> OPEN = List.of(new ACL(31, new Id("world", "anyone")));
    static final List<String> LOGINS = List.of("ann:secret", "bob:secret", "ann:other", "nocolon");

    private static final List<String> NAMES =
            List.of("", "/a", "/a", "/a", "/b", "/b", "/ab", "/a/a", "/a/a", "/a/b", "/b/a", "/a/a/a", "/é世", "/...");
    private static final List<String> BAD_ENDINGS =
            List.of("/", "//a", "/.", "/..", "/./a", "/\0", "/\1", "/\u0085", "/\ue000", "/\ufff0", "/😀", " ");
    private static final List<String> SPECIAL_PATHS = List.of(
            "/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota", "/zookeeper/config/a", "a", "a/b", "//");
    private static final List<Id> IDS = List.of(
            new Id("world", "anyone"),
            new Id("auth", ""),
            new Id("auth", "ignored"),
            new Id("digest", Digests.identityOf(LOGINS.get(0))),
            new Id("digest", Digests.identityOf(LOGINS.get(1))),
            new Id("ip", "127.0.0.1"),
            new Id("ip", "127.9.9.9/8"),
            new Id("ip", "127.0.0.2/31"),
            new Id("ip", "10.0.0.0/0"),
            new Id("ip", "::/0"));
    private static final List<Id> ODD_IDS = List.of(
            new Id("world", "other"),
            new Id("super", ""),
            new Id("unknown", "a"),
            new Id("", ""),
            new Id("digest", "ann"),
            new Id("digest", "ann:"),
            new Id("digest", ":hash"),
            new Id("digest", "ann:hash:"),
            new Id("digest", "ann:hash:more"),
            new Id("ip", "1.2.3"),
            new Id("ip", "1.2.3.256"),
            new Id("ip", "1.2.3.4/33"),
            new Id("ip", "1.2.3.4/"),
            new Id("ip", "1::2::3"),
            new Id("ip", "1:2:3:4:5:6:7:8/128"),
            new Id("ip", "name"));

    private final Random random;
    private final String home;

    RandomCalls(Random random, String home) {
        this.random = random;
        this.home = home;
    }

    static Call create(String path, byte @Nullable [] data, List<ACL> acl, int flags) {
        return Call.of(OpCode.create, new CreateRequest(path, data, acl, flags));
    }

    /** Returns a request that is answered in order and leaves the connection open. */
    Call next() {
        Call call = random.nextInt(5) < 2 ? write() : read();
        boolean truncate = rarely() && call.body().length > 0 && call.op() != OpCode.reconfig;
        return truncate ? call.truncated(random.nextInt(call.body().length)) : call;
    }

    private Call write() {
        return switch (random.nextInt(10)) {
            case 0 -> Call.of(OpCode.setACL, new SetACLRequest(ownPath(), acl(), version()));
            case 1, 2 -> Call.multi(OpCode.multi, some(4, () -> rarely() ? watchable(OpCode.exists) : part()));
            default -> rarely() ? Call.of(OpCode.reconfig, new ReconfigRequest("", "", "", -1)) : change();
        };
    }

    private Call part() {
        return random.nextInt(5) == 0 ? Call.of(OpCode.check, new CheckVersionRequest(path(), version())) : change();
    }

    private Call change() {
        return switch (random.nextInt(9)) {
            case 0, 1 -> Call.of(OpCode.delete, new DeleteRequest(rarely() ? path() : child(), version()));
            case 2, 3, 4 -> Call.of(OpCode.setData, new SetDataRequest(path(), data(), version()));
            default -> create();
        };
    }

    private Call create() {
        // These endings are valid only with a sequential suffix.
        String path = rarely() ? home + pick("/", "/a/", "/.") : path();
        return switch (random.nextInt(8)) {
            case 0 ->
                Call.of(
                        OpCode.createContainer,
                        new CreateRequest(path, data(), acl(), rarely() ? pick(0, 2, 5, 7) : 4));
            case 1 -> {
                long ttl = random.nextInt(4) == 0 ? pick(0L, -1L, 1L << 40, (1L << 40) - 1, 1L) : 3_600_000;
                yield Call.of(OpCode.createTTL, new CreateTTLRequest(path, data(), acl(), pick(5, 5, 6), ttl));
            }
            default -> {
                int flags = rarely() ? pick(-1, 4, 5, 6, 7) : pick(0, 0, 0, 0, 1, 1, 2, 3);
                yield Call.of(pick(OpCode.create, OpCode.create2), new CreateRequest(path, data(), acl(), flags));
            }
        };
    }

    private Call read() {
        return switch (random.nextInt(16)) {
            case 0, 1 -> Call.of(OpCode.getACL, new GetACLRequest(path()));
            case 2 -> Call.of(OpCode.getAllChildrenNumber, new SyncRequest(path()));
            case 3 -> Call.of(OpCode.getEphemerals, new SyncRequest(rarely() ? pick("", " ", " / ") : path()));
            case 4 -> pick(Call.of(OpCode.sync, new SyncRequest(path())), Call.of(OpCode.whoAmI));
            case 5 ->
                Call.multi(
                        OpCode.multiRead,
                        some(4, () -> watchable(rarely() ? OpCode.exists : pick(OpCode.getData, OpCode.getChildren))));
            case 6 -> Call.of(OpCode.addWatch, new AddWatchRequest(path(), rarely() ? 2 : random.nextInt(2)));
            case 7, 8 ->
                Call.of(
                        pick(OpCode.checkWatches, OpCode.removeWatches),
                        new CheckWatchesRequest(path(), rarely() ? pick(0, 6) : pick(1, 2, 3, 3, 4, 5)));
            default -> watchable(pick(OpCode.exists, OpCode.getData, OpCode.getChildren, OpCode.getChildren2));
        };
    }

    /** The four reads that can set a watch have the same fields. */
    private Call watchable(int op) {
        return Call.of(op, new GetDataRequest(rarely() ? "" : path(), random.nextInt(3) > 0));
    }

    Call setWatches(long zxid) {
        List<String> data = some(3, this::path);
        List<String> exists = some(3, this::path);
        List<String> children = some(3, this::path);
        return random.nextBoolean()
                ? Call.of(OpCode.setWatches, new SetWatches(zxid, data, exists, children))
                : Call.of(
                        OpCode.setWatches2,
                        new SetWatches2(zxid, data, exists, children, some(2, this::path), some(2, this::path)));
    }

    private String path() {
        return rarely() ? pick(SPECIAL_PATHS) : ownPath();
    }

    private String ownPath() {
        String path = home + pick(NAMES);
        return rarely() ? path + pick(BAD_ENDINGS) : rarely() ? path + "000000000" + random.nextInt(4) : path;
    }

    private String child() {
        return home + pick(NAMES.subList(1, NAMES.size()));
    }

    private byte @Nullable [] data() {
        byte[] data = new byte[random.nextInt(3)];
        random.nextBytes(data);
        return random.nextInt(4) == 0 ? null : data;
    }

    private int version() {
        return random.nextInt(4) == 0 ? pick(0, 0, 1, 2, -2) : -1;
    }

    private List<ACL> acl() {
        if (random.nextInt(3) > 0) {
            return OPEN;
        }
        List<ACL> acl = new ArrayList<>(some(
                random.nextInt(8) == 0 ? 14 : 3,
                () -> new ACL(
                        rarely() ? pick(0, -1, 32) : pick(31, random.nextInt(32)), pick(rarely() ? ODD_IDS : IDS))));
        if (!acl.isEmpty() && rarely()) {
            acl.add(acl.get(0));
        }
        return acl;
    }

    private boolean rarely() {
        return random.nextInt(16) == 0;
    }

    private <T> List<T> some(int max, Supplier<T> next) {
        return Stream.generate(next).limit(random.nextInt(max + 1)).toList();
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    @SafeVarargs
    private <T> T pick(T... values) {
        return values[random.nextInt(values.length)];
    }
}
