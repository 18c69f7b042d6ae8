package example.shop;

import io.zab.embedded.Zab;
import io.zab.recipes.config.Setting;
import io.zab.recipes.config.TextCodecs;
import io.zab.spring.ZabTemplate;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
class OrderController {
    private final Zab zab;
    private final ZabTemplate template;
    private final Setting<Integer> maxItems;

    OrderController(Zab zab, ZabTemplate template) {
        this.zab = zab;
        this.template = template;
        maxItems = zab.config().setting("max-items", TextCodecs.integers(), 10);
    }

    @PostMapping("/orders")
    void place(@RequestBody Order order) {
        if (order.items() > maxItems.get()) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "Too many items");
        }
        template.send("orders", order);
    }

    @PutMapping("/max-items")
    void limit(@RequestBody int items) {
        zab.config().as(TextCodecs.integers()).put("max-items", items).join();
    }
}
