package example.shop;

import io.zab.spring.ZabListener;
import io.zab.spring.ZabScheduled;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

@Component
class Warehouse {
    private static final Logger LOG = LoggerFactory.getLogger(Warehouse.class);

    @ZabScheduled(cron = "${reports.cron:0 0 6 * * *}", zone = "Europe/Paris")
    void report() {
        LOG.info("Writing the report");
    }

    @ZabListener("orders")
    void ship(Order order) {
        LOG.info("Shipping {}", order);
    }
}
