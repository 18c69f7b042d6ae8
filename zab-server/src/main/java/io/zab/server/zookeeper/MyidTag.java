package io.zab.server.zookeeper;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.Marker;

/** Supplies the myid of ZooKeeper's log patterns. Threads do not inherit the MDC, so each gets the id when it logs. */
public final class MyidTag {
    private MyidTag() {}

    /** Tags the lines of the whole process, which must run only this server. */
    public static void install(ZooConfig config) {
        String myid = String.valueOf(config.ensemble.myid());
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logback) {
            logback.addTurboFilter(new TurboFilter() {
                @Override
                public FilterReply decide(
                        Marker marker, Logger logger, Level level, String format, Object[] values, Throwable error) {
                    if (MDC.get("myid") == null) {
                        MDC.put("myid", myid);
                    }
                    return FilterReply.NEUTRAL;
                }
            });
        }
    }
}
