package example.shop;

import io.zab.embedded.Zab;
import io.zab.recipes.config.Setting;
import io.zab.recipes.config.TextCodecs;
import io.zab.recipes.queue.WorkQueue;
import io.zab.spring.JsonCodecs;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
class OrderController {
    private final Zab zab;
    private final WorkQueue<Order> orders;
    private final Setting<Integer> maxItems;

    OrderController(Zab zab, JsonCodecs json) {
        this.zab = zab;
        orders = zab.queue("orders", json.of(Order.class));
        maxItems = zab.config().setting("max-items", TextCodecs.integers(), 10);
    }

    @PostMapping("/orders")
    void place(@RequestBody Order order) {
        if (order.items() > maxItems.get()) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "Too many items");
        }
        orders.offer(order).join();
    }

    @PutMapping("/max-items")
    void limit(@RequestBody int items) {
        zab.config().as(TextCodecs.integers()).put("max-items", items).join();
    }
}
