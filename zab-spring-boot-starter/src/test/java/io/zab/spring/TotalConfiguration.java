package io.zab.spring;

import io.zab.Codec;
import io.zab.Mount;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
class TotalConfiguration {
    @Bean
    Mount<Total.Command, Long, Total> total() {
        return Mount.of(1, "total", 1, Codec.records(Total.Command.class), new Total());
    }
}
