package io.zab.spring.theatre;

import io.zab.Replicated;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication(proxyBeanMethods = false)
class Theatre {
    @Bean
    Replicated<Seats> seats() {
        return Replicated.of(1, "seats", Seats.class);
    }
}
