package io.zab.testkit.internal.exhaustive;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Message;
import io.zab.message.Recovered;
import io.zab.message.StoreOp;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.ChangeRequest;
import io.zab.protocol.Outcome;
import io.zab.protocol.PeerStatus;
import io.zab.testkit.internal.invariant.peer.ChangeOutcomes;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.ModelRead;
import java.util.List;

/** An action of one peer during a step, to be reported to the model and the invariants. */
sealed interface Event {
    void tell(Model model, ModelPeer peer);

    /** Whether the event changes the state of the model or an invariant, rather than only being checked. */
    default boolean isRemembered() {
        return true;
    }

    record Sent(PeerId to, Message message) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.listeners().send(peer, to, message);
        }

        @Override
        public boolean isRemembered() {
            return false;
        }
    }

    record Says(PeerStatus status) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.listeners().status(peer, status);
        }

        @Override
        public boolean isRemembered() {
            return false;
        }
    }

    record HandedOver(Batch batch) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.queuedForApply(peer, batch);
        }

        @Override
        public boolean isRemembered() {
            return false;
        }
    }

    record Asked(long number, StoreOp op) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.asked(peer, number, op);
        }
    }

    record Durable(long number) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.durable(peer, number);
        }
    }

    record Applied(Batch batch, long digest) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.applied(peer, batch, digest);
        }
    }

    record Effect(Transaction transaction) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.listeners().effect(peer, transaction);
        }
    }

    record RoleChanged(Role from, Role to, Reason reason) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.role(peer, from, to, reason);
        }
    }

    record Established(long epoch) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.listeners().established(peer, epoch);
        }
    }

    record Submitted(long request) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.listeners().submitted(peer, request);
        }
    }

    record Completed(long request, Zxid zxid) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.listeners().completed(peer, request, zxid);
        }
    }

    record Settled(long request, Outcome outcome) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            if (outcome instanceof Outcome.NotApplied) {
                model.listeners().notApplied(peer, request);
            } else if (outcome instanceof Outcome.Unknown) {
                model.listeners().unknown(peer, request);
            } else {
                model.listeners().resultLost(peer, request);
            }
        }
    }

    record ReadAsked(ModelRead read) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.listeners().readAsked(peer, read);
        }
    }

    record ReadPointed(ModelRead read, Zxid point) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.listeners().readPointed(peer, read, point);
        }
    }

    record ReadDone(ModelRead read, Zxid seen) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.listeners().readDone(peer, read, seen);
        }
    }

    record ChangeAsked(ChangeRequest request) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.voterSets().request(peer, request.added(), request.removed());
        }
    }

    /** The outcome of a path's only voter change. */
    record Changed(ChangeOutcome outcome) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            ChangeOutcomes.report(model, model.voterSets().requests().get(0), outcome);
        }
    }

    record Opened(Recovered found, List<Batch> content) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.recovered(peer, found, content);
        }
    }

    record Crashed(boolean wiped) implements Event {
        @Override
        public void tell(Model model, ModelPeer peer) {
            model.crashed(peer);
            if (wiped) {
                model.wiped(peer);
            }
        }
    }
}
