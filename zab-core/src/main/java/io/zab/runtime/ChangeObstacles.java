package io.zab.runtime;

import io.zab.protocol.control.Control;
import io.zab.runtime.status.PeerErrors;

/** What the runtime knows, and the protocol does not, about why a peer cannot take part in a voter change. */
record ChangeObstacles(Control control, PeerErrors errors) {}
