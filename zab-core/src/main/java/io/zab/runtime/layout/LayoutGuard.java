package io.zab.runtime.layout;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.codec.CodecLayout;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.control.Note;
import io.zab.runtime.support.FatalErrorHandler;
import io.zab.runtime.support.NodeLog;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a command if so many voters cannot decode it that the others are no quorum, or if a quorum would misread it. A peer
 * that has announced no layout counts as able to decode it. A voter's layout outlasts its link, because it may return with the
 * same release. Confined to the protocol thread.
 */
public final class LayoutGuard {
    /** Below the transports' limit for a note. */
    private static final int NOTE_BYTES_MAX = 60_000;

    private static final int TEXT_BYTES_MAX = 4 << 20;

    private record Own(String label, CodecLayout layout, ByteBuffer compressed) {}

    /** @param misreadings the changes, if they give some command of an active version another meaning */
    private record Theirs(long link, CodecLayout layout, List<String> misreadings) {}

    private record EmptyNode(FatalErrorHandler errors, MountLayouts layouts) {}

    private final Map<Integer, Own> own = new TreeMap<>();

    /** By mount, the peers whose layouts differ from this node's. Equal layouts are one instance. It has no empty values. */
    private final Map<Integer, SortedMap<PeerId, Theirs>> differing = new HashMap<>();

    /** The latest link on which each peer has sent all its layouts. */
    private final Map<PeerId, Long> links = new HashMap<>();

    /** For each peer, the mounts whose layouts it has sent, each with the latest link. */
    private final Map<PeerId, Map<Integer, Long>> stated = new HashMap<>();

    private final Map<Integer, Integer> activeVersions = new HashMap<>();
    private final PeerId self;
    private final NodeLog log;
    private @Nullable EmptyNode emptyNode;

    public LayoutGuard(PeerId self, List<? extends MountCodec> mounts, NodeLog log) {
        this.self = self;
        this.log = log;
        for (MountCodec mount : mounts) {
            mount.layout()
                    .ifPresent(layout ->
                            own.put(mount.id(), new Own(mount.descriptor().label(), layout, compress(layout))));
        }
    }

    /** For a node that starts without a log: no layout file describes the commands that it will copy. */
    public void guardFirstCopy(FatalErrorHandler errors, MountLayouts layouts) {
        emptyNode = new EmptyNode(errors, layouts);
    }

    /**
     * Stops an empty node that would misread its leader's log, and has the leader's higher versions checked at their activation.
     * Once the node has copied a log, a later leader may differ.
     */
    public void checkFirstLeader(PeerStatus status) {
        EmptyNode node = emptyNode;
        PeerId leader = status.leader();
        if (node == null || leader == null) {
            return;
        }
        if (status.established()) {
            emptyNode = null;
        }
        differing.forEach((mount, peers) -> {
            Theirs theirs = peers.get(leader);
            if (theirs != null && !theirs.misreadings().isEmpty()) {
                node.errors()
                        .stop(
                                Reason.STATE_MACHINE_FAILED,
                                "this node would misread the commands of "
                                        + Objects.requireNonNull(own.get(mount)).label()
                                        + " in the log of its leader. " + describe(leader, theirs.misreadings())
                                        + ". If the change is correct, deploy it to all voters first",
                                null);
            } else if (theirs != null) {
                node.layouts().expect(mount, theirs.layout());
            }
        });
    }

    /** Passes on the notes for a new link. Send them before any other, because the next note ends the list. */
    public void announce(Consumer<Note> link) {
        own.forEach((mount, mine) -> {
            if (mine.compressed().remaining() <= NOTE_BYTES_MAX) {
                link.accept(new Note.Layout(mount, mine.compressed()));
            }
        });
    }

    /** Receives notes of every kind, since a peer that has returned with another codec may send no layouts. */
    public void onNote(PeerId from, long link, Note note) {
        if (note instanceof Note.Layout layout) {
            stated.computeIfAbsent(from, _ -> new HashMap<>()).put(layout.mount(), link);
            learn(from, link, layout);
            return;
        }
        Long previous = links.put(from, link);
        if (previous == null || previous != link) {
            stated.computeIfAbsent(from, _ -> new HashMap<>()).values().removeIf(each -> each != link);
            forget(from, (_, theirs) -> theirs.link() != link);
        }
    }

    private void learn(PeerId from, long link, Note.Layout note) {
        forget(from, (mount, _) -> mount == note.mount());
        Own mine = own.get(note.mount());
        if (mine == null || mine.compressed().equals(note.compressed())) {
            return;
        }
        try {
            CodecLayout layout = decompress(note.compressed());
            if (!layout.equals(mine.layout())) {
                SortedMap<PeerId, Theirs> peers = differing.computeIfAbsent(note.mount(), _ -> new TreeMap<>());
                CodecLayout shared = peers.values().stream()
                        .map(Theirs::layout)
                        .filter(layout::equals)
                        .findAny()
                        .orElse(layout);
                peers.put(from, compare(note.mount(), link, shared));
            }
        } catch (IOException | IllegalArgumentException e) {
            log.debug("ignored an unreadable layout of peer {}: {}", from, e.toString());
        }
    }

    private Theirs compare(int mount, long link, CodecLayout theirs) {
        CodecLayout mine = Objects.requireNonNull(own.get(mount)).layout();
        return new Theirs(link, theirs, mine.conflictsWith(theirs, activeVersions.getOrDefault(mount, 1)));
    }

    /** Call it before the commands of this version may pass. */
    public void onActive(int mount, int version) {
        activeVersions.put(mount, version);
        SortedMap<PeerId, Theirs> peers = differing.get(mount);
        if (peers != null) {
            peers.replaceAll((_, theirs) -> compare(mount, theirs.link(), theirs.layout()));
        }
    }

    public void onLinkDown(PeerId peer, PeerMembers members) {
        if (!members.voters().contains(peer)) {
            links.remove(peer);
            stated.remove(peer);
            forget(peer, (_, _) -> true);
        }
    }

    private void forget(PeerId peer, BiPredicate<Integer, Theirs> outdated) {
        differing.forEach((mount, peers) ->
                peers.computeIfPresent(peer, (_, theirs) -> outdated.test(mount, theirs) ? null : theirs));
        differing.values().removeIf(Map::isEmpty);
    }

    /** Returns whether every known layout equals this node's, so that no command needs a check. */
    public boolean allAgree() {
        return differing.isEmpty();
    }

    public boolean guards(int mount) {
        return own.containsKey(mount);
    }

    /**
     * Returns why this observer's updates of an inactive record must fail, or null. They wait instead as soon as one voter has the
     * record, because a rollout may be about to end. A layout too large for a note proves nothing.
     */
    public @Nullable String refusalOfUnknownRecord(int mount, PeerStatus status) {
        Own mine = own.get(mount);
        boolean unknown = mine != null
                && mine.layout().isOfReplicatedRecord()
                && mine.compressed().remaining() <= NOTE_BYTES_MAX
                && !activeVersions.containsKey(mount)
                && status.ready()
                && status.members().observers().contains(self)
                && links.containsKey(status.leader())
                && status.members().voters().stream()
                        .noneMatch(voter -> stated.getOrDefault(voter, Map.of()).containsKey(mount));
        return unknown
                ? "this node is an observer, and the voters run without the record of "
                        + Objects.requireNonNull(mine).label()
                        + ". Mount it on every voter first. A zab server cannot have a record"
                : null;
    }

    /** Returns whether some peer cannot read the command correctly, while a voter's layouts have not all arrived yet. */
    public boolean isUndecided(int mount, ByteBuffer command, PeerMembers members) {
        return (!unableToRead(mount, command, members).isEmpty()
                        || !misreaders(mount, command, members).isEmpty())
                && members.voters().stream().anyMatch(voter -> !voter.equals(self) && !links.containsKey(voter));
    }

    private SortedMap<PeerId, String> unableToRead(int mount, ByteBuffer command, PeerMembers members) {
        SortedMap<PeerId, String> unable = new TreeMap<>();
        // There may be hundreds of observers, but only a few releases.
        Map<CodecLayout, Optional<String>> reasons = new IdentityHashMap<>();
        differing.getOrDefault(mount, Collections.emptySortedMap()).forEach((peer, theirs) -> {
            if (isMember(peer, members)) {
                reasons.computeIfAbsent(theirs.layout(), each -> each.whyUnreadable(copy(command)))
                        .ifPresent(reason -> unable.put(peer, reason));
            }
        });
        return unable;
    }

    /** Returns the peers for which the command's record has another meaning, each with the changes. */
    private SortedMap<PeerId, List<String>> misreaders(int mount, ByteBuffer command, PeerMembers members) {
        SortedMap<PeerId, List<String>> misreaders = new TreeMap<>();
        Map<CodecLayout, List<String>> byRelease = new IdentityHashMap<>();
        differing.getOrDefault(mount, Collections.emptySortedMap()).forEach((peer, theirs) -> {
            if (!theirs.misreadings().isEmpty() && isMember(peer, members)) {
                CodecLayout mine = Objects.requireNonNull(own.get(mount)).layout();
                List<String> changes =
                        byRelease.computeIfAbsent(theirs.layout(), each -> mine.misreadingsOf(each, copy(command)));
                if (!changes.isEmpty()) {
                    misreaders.put(peer, changes);
                }
            }
        });
        return misreaders;
    }

    /** Returns why the command must not be proposed, or null. Warns if fewer nodes will stop or misread it. */
    public @Nullable String refusal(int mount, ByteBuffer command, PeerMembers members) {
        SortedMap<PeerId, Theirs> peers = differing.get(mount);
        Own mine = own.get(mount);
        if (peers == null || mine == null) {
            return null;
        }
        SortedMap<PeerId, String> unable = unableToRead(mount, command, members);
        String misread = misreadRefusal(mine, misreaders(mount, command, members), unable.keySet(), members);
        if (misread != null || unable.isEmpty()) {
            return misread;
        }
        PeerId first = unable.firstKey();
        String problem = "peers " + unable.keySet() + " run a release that cannot read this command of " + mine.label()
                + " (" + unable.get(first) + ")";
        String advice = "Send it once all nodes run the same release";
        List<String> changes = mine.layout()
                .unsafeChangesSince(Objects.requireNonNull(peers.get(first)).layout());
        if (!changes.isEmpty()) {
            advice += ". " + describe(first, changes);
        }
        if (losesQuorum(members.voters(), unable.keySet()) || losesQuorum(members.pendingVoters(), unable.keySet())) {
            return problem + ". They would stop, and leave no quorum. " + advice;
        }
        log.warnRateLimited(
                "unreadable command", problem + ". They will stop until their release can read it. " + advice);
        return null;
    }

    /** Only a majority causes a refusal. Otherwise both halves of a cluster could refuse during a correct rollout. */
    private @Nullable String misreadRefusal(
            Own mine, SortedMap<PeerId, List<String>> misreaders, Set<PeerId> unable, PeerMembers members) {
        if (unable.containsAll(misreaders.keySet())) {
            return null;
        }
        PeerId first = misreaders.firstKey();
        String changes = describe(first, Objects.requireNonNull(misreaders.get(first)));
        Set<PeerId> wrong = new TreeSet<>(misreaders.keySet());
        wrong.addAll(unable);
        if (isQuorum(members.voters(), wrong) || isQuorum(members.pendingVoters(), wrong)) {
            return "peers " + wrong + " are a quorum, and run a release that would misread this command of "
                    + mine.label() + ". Send it through a node of their release. " + changes;
        }
        log.warnRateLimited(
                "misread command",
                "peers " + misreaders.keySet() + " may misread the commands of " + mine.label()
                        + " that this node is proposing. Unless the release only renamed components, stop them. "
                        + changes);
        return null;
    }

    /** Either release may be the newer one, so the fix that follows each change's first sentence may be wrong. */
    private static String describe(PeerId peer, List<String> changes) {
        List<String> facts =
                changes.stream().map(change -> change.split("\\. ", 2)[0]).toList();
        return "From the layout of peer " + peer + " to this node's: " + String.join(". ", facts)
                + ". Either release may be the newer one. Fix or roll back whichever made the change";
    }

    private static boolean isMember(PeerId peer, PeerMembers members) {
        return members.voters().contains(peer)
                || members.pendingVoters().contains(peer)
                || members.observers().contains(peer);
    }

    private static boolean losesQuorum(Set<PeerId> voters, Set<PeerId> stopping) {
        long left = voters.stream().filter(voter -> !stopping.contains(voter)).count();
        return !voters.isEmpty() && left <= voters.size() / 2;
    }

    private static boolean isQuorum(Set<PeerId> voters, Set<PeerId> peers) {
        return voters.stream().filter(peers::contains).count() > voters.size() / 2;
    }

    private static byte[] copy(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    private static ByteBuffer compress(CodecLayout layout) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(bytes)) {
            out.write(layout.toString().getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    private static CodecLayout decompress(ByteBuffer compressed) throws IOException {
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(copy(compressed)))) {
            byte[] text = in.readNBytes(TEXT_BYTES_MAX);
            if (in.read() >= 0) {
                throw new IOException("the layout is larger than " + TEXT_BYTES_MAX + " bytes");
            }
            return CodecLayout.parse(new String(text, UTF_8));
        }
    }
}
