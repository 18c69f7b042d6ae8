package io.zab.runtime.status;

import io.zab.runtime.support.Input;
import io.zab.runtime.support.Mailbox;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.StopSignal;

/** What nearly every part of a node needs: the protocol's mailbox, the published status, the stop signal and the logger. */
public record NodeScope(Mailbox<Input> mailbox, StatusBoard board, StopSignal stop, NodeLog log) {}
