package io.zab;

import java.util.List;
import java.util.function.Consumer;

/** Passes each event to several listeners in order, even if some of them throw. */
final class NodeListeners implements NodeListener {
    private final List<NodeListener> listeners;

    NodeListeners(List<NodeListener> listeners) {
        this.listeners = List.copyOf(listeners);
    }

    @Override
    public void onRoleChange(RoleChange change) {
        publish(0, listener -> listener.onRoleChange(change));
    }

    @Override
    public void onFailoverStep(FailoverStep step) {
        publish(0, listener -> listener.onFailoverStep(step));
    }

    @Override
    public void onReady(boolean ready) {
        publish(0, listener -> listener.onReady(ready));
    }

    @Override
    public void onLeading(long epoch) {
        publish(0, listener -> listener.onLeading(epoch));
    }

    @Override
    public void onNotLeading() {
        publish(0, NodeListener::onNotLeading);
    }

    @Override
    public void onVotersChanged(Members members) {
        publish(0, listener -> listener.onVotersChanged(members));
    }

    @Override
    public void onFatalError(Throwable cause) {
        publish(0, listener -> listener.onFatalError(cause));
    }

    /** Throws the first failure, with the later ones as suppressed exceptions, so that the node logs them all. */
    private void publish(int from, Consumer<NodeListener> event) {
        for (int i = from; i < listeners.size(); i++) {
            try {
                event.accept(listeners.get(i));
            } catch (Throwable first) {
                try {
                    publish(i + 1, event);
                } catch (Throwable later) {
                    if (!later.equals(first)) {
                        first.addSuppressed(later);
                    }
                }
                throw first;
            }
        }
    }
}
