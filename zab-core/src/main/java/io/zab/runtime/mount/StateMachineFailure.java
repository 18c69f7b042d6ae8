package io.zab.runtime.mount;

/** The state machine threw, so its state may differ from the other nodes'. The message is for the operator. */
public final class StateMachineFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    public StateMachineFailure(String what, Throwable cause) {
        super(what, cause);
    }
}
