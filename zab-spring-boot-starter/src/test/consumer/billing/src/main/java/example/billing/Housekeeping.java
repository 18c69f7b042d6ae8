package example.billing;

import io.zab.spring.LeadershipGrantedEvent;
import io.zab.spring.LeadershipRevokedEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

@Component
class Housekeeping {
    private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);

    @EventListener
    void onGranted(LeadershipGrantedEvent event) {
        LOG.info("This node leads epoch {}", event.epoch());
    }

    @EventListener
    void onRevoked(LeadershipRevokedEvent event) {
        LOG.info("This node no longer leads epoch {}", event.epoch());
    }
}
