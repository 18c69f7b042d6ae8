package example.billing;

import io.zab.recipes.Coordination;
import java.io.InputStream;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Holds a lock while it reads the request, so the client decides how long the request is in flight. */
@RestController
class ReportController {
    private final Coordination zab;
    private final LockRegistry<?> locks;

    ReportController(Coordination zab, LockRegistry<?> locks) {
        this.zab = zab;
        this.locks = locks;
    }

    @PostMapping("/reports")
    String upload(InputStream body) throws Throwable {
        locks.executeLocked("reports", () -> {
            System.out.println("Reading the report");
            zab.config().put("report", body.readAllBytes()).get();
        });
        return "Stored";
    }
}
