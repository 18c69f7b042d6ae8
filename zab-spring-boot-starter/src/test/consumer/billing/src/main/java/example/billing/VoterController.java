package example.billing;

import io.zab.ClusterAdmin;
import io.zab.Members;
import io.zab.OutcomeUnknownException;
import io.zab.VoterChange;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
class VoterController {
    private final ClusterAdmin admin;

    VoterController(ClusterAdmin admin) {
        this.admin = admin;
    }

    @PostMapping("/admin/voters")
    ResponseEntity<String> change(
            @RequestParam(defaultValue = "") int[] add, @RequestParam(defaultValue = "") int[] remove)
            throws InterruptedException {
        try {
            VoterChange change = VoterChange.create().add(add).remove(remove);
            Members members = admin.change(change, Duration.ofMinutes(1)).get();
            return ResponseEntity.ok("The voters are " + members.voters());
        } catch (IllegalArgumentException e) {
            return ResponseEntity.badRequest().body(e.getMessage());
        } catch (ExecutionException e) {
            // After an unknown outcome, keep all voters running and repeat the request.
            int status = e.getCause() instanceof OutcomeUnknownException ? 504 : 409;
            return ResponseEntity.status(status).body(e.getCause().getMessage());
        }
    }
}
