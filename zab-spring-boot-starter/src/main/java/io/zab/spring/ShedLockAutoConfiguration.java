package io.zab.spring;

import io.zab.embedded.internal.Backend;
import io.zab.recipes.Coordination;
import io.zab.spring.shedlock.ZabLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;

/** Provides ShedLock's {@code LockProvider}. It comes last, so that it yields to other auto-configurations too. */
@AutoConfiguration(after = ZabAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
public final class ShedLockAutoConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(ShedLockAutoConfiguration.class);

    ShedLockAutoConfiguration() {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockProvider.class)
    static class Provider {
        @Bean
        @ConditionalOnBean(Backend.class)
        @ConditionalOnMissingBean(LockProvider.class)
        ZabLockProvider zabShedLockProvider(Coordination coordination) {
            LOG.info("ShedLock keeps its locks in zab, because the application has no other LockProvider");
            return new ZabLockProvider(coordination);
        }
    }
}
