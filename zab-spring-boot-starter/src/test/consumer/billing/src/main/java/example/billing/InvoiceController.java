package example.billing;

import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class InvoiceController {
    private final Coordination zab;

    InvoiceController(Coordination zab) {
        this.zab = zab;
    }

    @PostMapping("/invoices")
    String createInvoice() throws InterruptedException {
        try (Hold hold = zab.lock("billing").acquireBlocking()) {
            return "Created with fencing token " + hold.token();
        }
    }
}
