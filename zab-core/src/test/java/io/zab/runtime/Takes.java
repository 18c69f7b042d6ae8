package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.concurrent.LogQueue;
import io.zab.runtime.support.RuntimeMark;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Makes a test fail unless the code paths of the given marks are reached while it runs. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(Takes.Check.class)
public @interface Takes {
    RuntimeMark[] value();

    final class Check extends AppenderBase<ILoggingEvent> implements BeforeEachCallback, AfterEachCallback {
        private final Logger logger = (Logger) LoggerFactory.getLogger(RuntimeMark.LOGGER);
        private final Set<RuntimeMark> taken = ConcurrentHashMap.newKeySet();

        @Override
        public void beforeEach(ExtensionContext test) {
            taken.clear();
            start();
            logger.setAdditive(false);
            logger.setLevel(Level.TRACE);
            logger.addAppender(this);
        }

        @Override
        protected void append(ILoggingEvent line) {
            taken.add((RuntimeMark) line.getArgumentArray()[0]);
        }

        @Override
        public void afterEach(ExtensionContext test) {
            LogQueue.SHARED.flush(Duration.ofMinutes(1));
            logger.detachAppender(this);
            logger.setLevel(null);
            logger.setAdditive(true);
            assertThat(taken)
                    .contains(test.getRequiredTestMethod()
                            .getAnnotation(Takes.class)
                            .value());
        }
    }
}
