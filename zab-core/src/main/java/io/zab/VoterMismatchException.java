package io.zab;

import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;

/** Thrown when a node without dynamic membership lists other voters than its data directory records. */
public final class VoterMismatchException extends StartException {
    private static final long serialVersionUID = 1;

    private final int[] voters;

    public VoterMismatchException(String message, Collection<PeerId> voters) {
        super(message);
        this.voters = voters.stream().mapToInt(PeerId::value).sorted().toArray();
    }

    /** Returns the voters that the data directory records, in ascending order. */
    public List<PeerId> voters() {
        return IntStream.of(voters).mapToObj(PeerId::of).toList();
    }
}
