package io.zab.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.observation.ObservationRegistry;
import io.zab.embedded.internal.Backend;
import io.zab.embedded.internal.ManagedNode;
import io.zab.embedded.internal.PropertyException;
import io.zab.embedded.internal.client.ManagedClient;
import io.zab.micrometer.TemplateMetrics;
import io.zab.recipes.Coordination;
import io.zab.recipes.queue.QueueOptions;
import io.zab.spring.internal.send.QueueBounds;
import io.zab.spring.internal.send.SendBuffer;
import io.zab.spring.internal.trace.SendObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.util.unit.DataSize;

/** Provides {@link ZabTemplate} with its buffer and the bounds of the queues. */
@Configuration(proxyBeanMethods = false)
final class TemplateConfiguration {
    /** The beans that expose the node depend on this one, so it drains after their users end and before the node closes. */
    static final String BUFFER = "io.zab.spring.internal.sendBuffer";

    @Bean
    ZabTemplate zabQueueTemplate(
            Coordination coordination,
            JsonCodecs codecs,
            SendBuffer buffer,
            QueueBounds bounds,
            ObjectProvider<ObservationRegistry> registries) {
        return new ZabTemplate(coordination, codecs, buffer, bounds, new SendObserver(registries));
    }

    @Bean(BUFFER)
    SendBuffer zabSendBuffer(Backend backend, ZabProperties properties, Environment environment) {
        DataSize size = properties.template().bufferMax();
        long bytes = size == null ? Runtime.getRuntime().maxMemory() / 4 : size.toBytes();
        if (bytes < 1) {
            throw new PropertyException("zab.template.buffer-max is " + size + ". Use a positive size, such as 64MB");
        }
        SendBuffer buffer = new SendBuffer(
                backend,
                bytes,
                Objects.requireNonNullElse(properties.proposeTimeout(), Duration.ofSeconds(10)),
                Binder.get(environment)
                        .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                        .orElseGet(() -> Duration.ofSeconds(30)));
        if (ZabTemplate.HAS_TRANSACTIONS) {
            buffer.start();
        }
        return buffer;
    }

    @Bean("io.zab.spring.internal.queueBounds")
    QueueBounds zabQueueBounds(ZabProperties properties) {
        Map<String, QueueOptions> byName = new HashMap<>();
        if (properties.queues() != null) {
            properties
                    .queues()
                    .forEach((name, queue) ->
                            byName.put(name, PropertyException.naming("zab.queues." + name, () -> options(queue))));
        }
        return new QueueBounds(byName);
    }

    private static QueueOptions options(ZabProperties.Queue queue) {
        QueueOptions defaults = QueueOptions.defaults();
        return defaults.maxMessages(Objects.requireNonNullElse(queue.maxMessages(), defaults.maxMessages()))
                .maxBytes(
                        queue.maxBytes() == null
                                ? defaults.maxBytes()
                                : queue.maxBytes().toBytes())
                .maxKeys(Objects.requireNonNullElse(queue.maxKeys(), defaults.maxKeys()));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Metrics {
        @Bean
        @Conditional(Mode.Client.class)
        TemplateMetrics zabClientTemplateMetrics(ManagedClient client, SendBuffer buffer) {
            return new TemplateMetrics(buffer::pending, buffer::dropped, buffer::unconfirmed, client.cluster());
        }

        @Bean
        @Conditional(Mode.Node.class)
        TemplateMetrics zabTemplateMetrics(ManagedNode managed, SendBuffer buffer) {
            return new TemplateMetrics(managed.node(), buffer::pending, buffer::dropped, buffer::unconfirmed);
        }
    }
}
