package io.zab.runtime.request;

/** Which limit a request counts against, and how the lower limit of a saturated node applies to it. */
public enum PermitKind {
    /** Obeys the lower limit. */
    THROTTLED,
    /** Obeys it only while a backlog stands. */
    WRITE,
    /** Ignores it, so callers that check for capacity must not yield to it either. */
    BYPASSING,
    /** Ignores it, because its caller has checked for capacity. */
    UNTHROTTLED,
    /** Ignores it, and does not count towards it. */
    PRIORITY,
    LOCAL_READ,
    CONTROL,
    /** A control permit for a priority command on a full node. */
    BORROWED,
    /** A control permit for the records that held proposals wait for. */
    RESERVED
}
