package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.Zxid;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.ChangeOutcome.Cause;
import io.zab.protocol.ChangeOutcome.Redirect;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.control.Note.FailureAnswer.Finding;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The bytes of each {@link Note}. The first byte is its kind. */
final class NoteCodec {
    private static final int REQUEST = 1;
    private static final int APPLIED = 2;
    private static final int NOT_APPLIED = 3;
    private static final int UNKNOWN = 4;
    private static final int PAYLOAD_REQUEST = 16;
    private static final int PENDING_STEPS = 24;
    private static final int FINISH = 25;
    private static final int LIST_EDIT = 32;
    private static final int STANDING = 33;
    private static final int FILES_LOST = 34;
    private static final int HEAP = 36;
    private static final int LAYOUT = 40;
    private static final int LEADER_APPLIED = 41;
    private static final int LEADER_LAGS = 42;
    private static final int VOLUNTEER = 43;
    private static final int MOVE = 44;
    private static final int MOVED = 45;
    private static final int KEEPS_UP = 46;
    private static final int ABILITIES = 47;
    private static final int FAILURE_QUESTION = 52;
    private static final int FAILURE_ANSWER = 53;

    /** The kind of a transfer's first step. The other steps follow. */
    private static final int TRANSFER = 48;

    private static final List<Note.Transfer.Step> STEPS = List.of(Note.Transfer.Step.values());

    private static final List<Finding> FINDINGS = List.of(Finding.values());
    private static final List<Standing> STANDINGS = List.of(Standing.values());

    /** Keeps a note far below the transports' limit. */
    static final int IDS_MAX = 1_000;

    /** Release 0.18.0 counts this much for an entry of a record, and its note ends before that field. */
    private static final int UNSTATED_ENTRY_BYTES = 120;

    private static final int UPGRADE_STEPS_MAX = 8;
    private static final int REASON_CHARS_MAX = 4_000;

    /** The index is the code in a note. */
    private static final List<Redirect> REDIRECTS = List.of(Redirect.NONE, Redirect.LEADER, Redirect.NEXT_LEADER);

    /** The index is the code in a note. */
    private static final List<Cause> CAUSES = List.of(Cause.REFUSED, Cause.EXPIRED);

    private NoteCodec() {}

    static byte[] encode(Note note) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            switch (note) {
                case Note.Change request -> {
                    writeHead(out, REQUEST, request.id());
                    writeIds(out, request.change().added());
                    writeIds(out, request.change().removed());
                    out.writeBoolean(request.change().isSettingsUpdated());
                    out.writeLong(request.timeoutNanos());
                }
                case Note.PayloadRequest request -> {
                    out.writeByte(PAYLOAD_REQUEST);
                    out.writeInt(request.bytes());
                }
                case Note.PendingSteps pending -> writeSteps(out, pending.steps());
                case Note.LeaderApplied report ->
                    writeHead(out, LEADER_APPLIED, report.position().value());
                case Note.LeaderLags lag ->
                    writeHead(out, LEADER_LAGS, lag.position().value());
                case Note.Volunteer _ -> out.writeByte(VOLUNTEER);
                case Note.KeepsUp _ -> out.writeByte(KEEPS_UP);
                case Note.Abilities abilities -> {
                    out.writeByte(ABILITIES);
                    out.writeInt(abilities.bits());
                }
                case Note.FailureQuestion question -> {
                    out.writeByte(FAILURE_QUESTION);
                    for (Zxid command : question.commands()) {
                        out.writeLong(command.value());
                    }
                }
                case Note.FailureAnswer answer -> {
                    writeHead(out, FAILURE_ANSWER, answer.last().value());
                    out.writeByte(FINDINGS.indexOf(answer.finding()));
                }
                case Note.Move request -> {
                    writeHead(out, MOVE, request.id());
                    out.writeShort(request.target().value());
                }
                case Note.Moved reply -> {
                    writeHead(out, MOVED, reply.id());
                    out.writeBoolean(reply.failure() != null);
                    if (reply.failure() != null) {
                        writeReason(out, reply.failure());
                    }
                }
                case Note.Finish _ -> out.writeByte(FINISH);
                case Note.ListEdit edit -> {
                    out.writeByte(LIST_EDIT);
                    out.writeBoolean(edit.open());
                }
                case Note.OwnStanding own -> {
                    out.writeByte(STANDING);
                    out.writeByte(STANDINGS.indexOf(own.standing()));
                }
                case Note.FilesLost lost -> {
                    out.writeByte(FILES_LOST);
                    out.writeByte((lost.own() ? 1 : 0) | (lost.quorum() ? 2 : 0));
                }
                case Note.Transfer transfer -> {
                    writeHead(out, TRANSFER + STEPS.indexOf(transfer.step()), transfer.position());
                    out.writeInt(transfer.index());
                    writeRest(out, transfer.bytes());
                }
                case Note.Layout layout -> {
                    out.writeByte(LAYOUT);
                    out.writeShort(layout.mount());
                    writeRest(out, layout.compressed());
                }
                case Note.Heap heap -> {
                    writeHead(out, HEAP, heap.heapBytes());
                    out.writeLong(heap.capacityBytes());
                    out.writeFloat(heap.scale());
                    out.writeShort(heap.entryBytes());
                }
                case Note.Changed reply -> writeReply(out, reply);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void writeRest(DataOutputStream out, ByteBuffer bytes) throws IOException {
        byte[] data = new byte[bytes.remaining()];
        bytes.duplicate().get(data);
        out.write(data);
    }

    private static void writeReply(DataOutputStream out, Note.Changed reply) throws IOException {
        switch (reply.outcome()) {
            case ChangeOutcome.Applied applied -> {
                writeHead(out, APPLIED, reply.id());
                writeIds(out, applied.members().voters());
                writeIds(out, applied.members().pendingVoters());
                writeIds(out, applied.members().observers());
                out.writeByte(applied.members().level());
            }
            case ChangeOutcome.NotApplied refused -> {
                writeHead(out, NOT_APPLIED, reply.id());
                writeReason(out, refused.reason());
                out.writeByte(REDIRECTS.indexOf(refused.redirect()));
                out.writeByte(CAUSES.indexOf(refused.cause()));
            }
            case ChangeOutcome.Unknown(String reason) -> {
                writeHead(out, UNKNOWN, reply.id());
                writeReason(out, reason);
            }
        }
    }

    static @Nullable Note decode(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        int kind = in.readUnsignedByte();
        return switch (kind) {
            case REQUEST, APPLIED, NOT_APPLIED, UNKNOWN, MOVE, MOVED -> readRelayed(kind, in);
            case PAYLOAD_REQUEST -> new Note.PayloadRequest(in.readInt());
            case PENDING_STEPS -> readSteps(in);
            case LEADER_APPLIED -> new Note.LeaderApplied(readZxid(in));
            case LEADER_LAGS -> new Note.LeaderLags(readZxid(in));
            case VOLUNTEER -> new Note.Volunteer();
            case KEEPS_UP -> new Note.KeepsUp();
            case ABILITIES -> new Note.Abilities(in.readInt());
            case FAILURE_QUESTION -> readQuestion(in);
            case FAILURE_ANSWER ->
                new Note.FailureAnswer(
                        readZxid(in), FINDINGS.get(Math.min(in.readUnsignedByte(), FINDINGS.size() - 1)));
            case FINISH -> new Note.Finish();
            case LIST_EDIT -> new Note.ListEdit(bytes.length == 2 && bytes[1] == 1);
            case STANDING -> readStanding(in.readUnsignedByte());
            case FILES_LOST -> readLoss(in.readUnsignedByte());
            case HEAP ->
                new Note.Heap(
                        in.readLong(),
                        in.readLong(),
                        in.readFloat(),
                        in.available() == 0 ? UNSTATED_ENTRY_BYTES : in.readUnsignedShort());
            case LAYOUT -> new Note.Layout(in.readUnsignedShort(), ByteBuffer.wrap(in.readAllBytes()));
            case TRANSFER, TRANSFER + 1, TRANSFER + 2, TRANSFER + 3 ->
                new Note.Transfer(
                        STEPS.get(kind - TRANSFER), in.readLong(), in.readInt(), ByteBuffer.wrap(in.readAllBytes()));
            default -> null;
        };
    }

    private static Note readQuestion(DataInputStream in) throws IOException {
        List<Zxid> commands = new ArrayList<>();
        do {
            commands.add(readZxid(in));
        } while (in.available() > 0);
        return new Note.FailureQuestion(commands);
    }

    private static Zxid readZxid(DataInputStream in) throws IOException {
        try {
            return new Zxid(in.readLong());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static @Nullable Note readStanding(int code) {
        return code < STANDINGS.size() ? new Note.OwnStanding(STANDINGS.get(code)) : null;
    }

    private static Note readLoss(int bits) {
        return new Note.FilesLost((bits & 1) != 0, (bits & 2) != 0);
    }

    private static void writeSteps(DataOutputStream out, List<UpgradeStep> steps) throws IOException {
        int count = Math.min(steps.size(), UPGRADE_STEPS_MAX);
        out.writeByte(PENDING_STEPS);
        out.writeByte(count);
        for (UpgradeStep step : steps.subList(0, count)) {
            out.writeShort(step.mount());
            out.writeInt(step.target());
            out.writeBoolean(step.held());
            writeReason(out, step.text());
        }
    }

    private static Note readSteps(DataInputStream in) throws IOException {
        List<UpgradeStep> steps = new ArrayList<>();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            steps.add(new UpgradeStep(in.readUnsignedShort(), in.readInt(), in.readBoolean(), in.readUTF()));
        }
        return new Note.PendingSteps(steps);
    }

    private static Note readRelayed(int kind, DataInputStream in) throws IOException {
        long id = in.readLong();
        try {
            return switch (kind) {
                case REQUEST -> {
                    VoterChange change =
                            VoterChange.create().add(values(readIds(in))).remove(values(readIds(in)));
                    yield new Note.Change(id, in.readBoolean() ? change.settingsUpdated() : change, in.readLong());
                }
                case APPLIED ->
                    new Note.Changed(
                            id,
                            new ChangeOutcome.Applied(
                                    new PeerMembers(readIds(in), readIds(in), readIds(in), in.readByte())));
                case NOT_APPLIED -> new Note.Changed(id, readRefusal(in));
                case MOVE -> new Note.Move(id, PeerId.of(in.readUnsignedShort()));
                case MOVED -> new Note.Moved(id, in.readBoolean() ? in.readUTF() : null);
                default -> new Note.Changed(id, new ChangeOutcome.Unknown(in.readUTF()));
            };
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static ChangeOutcome readRefusal(DataInputStream in) throws IOException {
        String reason = in.readUTF();
        int redirect = in.readUnsignedByte();
        int cause = in.readUnsignedByte();
        // A later release may add codes.
        return new ChangeOutcome.NotApplied(
                reason,
                redirect < REDIRECTS.size() ? REDIRECTS.get(redirect) : Redirect.NONE,
                cause < CAUSES.size() ? CAUSES.get(cause) : Cause.REFUSED);
    }

    private static void writeHead(DataOutputStream out, int kind, long id) throws IOException {
        out.writeByte(kind);
        out.writeLong(id);
    }

    private static void writeReason(DataOutputStream out, String reason) throws IOException {
        out.writeUTF(reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)));
    }

    private static void writeIds(DataOutputStream out, SortedSet<PeerId> ids) throws IOException {
        out.writeShort(ids.size());
        for (PeerId id : ids) {
            out.writeShort(id.value());
        }
    }

    private static SortedSet<PeerId> readIds(DataInputStream in) throws IOException {
        SortedSet<PeerId> ids = new TreeSet<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            ids.add(PeerId.of(in.readUnsignedShort()));
        }
        return Collections.unmodifiableSortedSet(ids);
    }

    private static int[] values(SortedSet<PeerId> ids) {
        return ids.stream().mapToInt(PeerId::value).toArray();
    }
}
