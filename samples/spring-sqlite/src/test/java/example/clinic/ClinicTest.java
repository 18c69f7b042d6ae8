package example.clinic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Mount;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.LocalDate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.RestClient;

@SpringBootTest(properties = "zab.standalone=true")
class ClinicTest {
    private static final LocalDate BORN = LocalDate.of(2020, 9, 7);

    @Autowired
    PetService service;

    @Autowired
    Pets pets;

    @Autowired
    TransactionTemplate transactions;

    @Test
    void readAfterAProposalSeesIt() {
        assertThat(service.register("Leo", BORN).born).isEqualTo(BORN);
    }

    @Test
    void serviceRefusesToProposeInATransaction() {
        assertThatThrownBy(() -> transactions.execute(_ -> service.register("Rex", BORN)))
                .isInstanceOf(IllegalTransactionStateException.class);
    }

    @Test
    void transactionNeitherSeesNorUndoesItsProposal(@Autowired Mount<Clinic.Command, Long, Clinic> clinic) {
        long id = transactions.execute(status -> {
            long before = pets.count();
            long added = clinic.propose(new Clinic.AddPet("Max", "2021-01-01")).join();
            assertThat(pets.count()).isEqualTo(before);
            status.setRollbackOnly();
            return added;
        });
        assertThat(pets.findById(id)).isPresent();
    }

    @Test
    void applicationStartsWithoutAQuorumAndItsHealthAsksNoDatabase(@TempDir Path directory) throws Exception {
        try (var second = new ServerSocket(0);
                var third = new ServerSocket(0);
                var application = SpringApplication.run(
                        ClinicApplication.class,
                        "--server.port=0",
                        "--management.endpoint.health.show-components=always",
                        "--zab.id=1",
                        "--zab.tls.enabled=false",
                        "--zab.data-dir=" + directory,
                        "--zab.peers=1=127.0.0.1:%d,2=127.0.0.1:%d,3=127.0.0.1:%d"
                                .formatted(freePort(), second.getLocalPort(), third.getLocalPort()))) {
            String port = application.getEnvironment().getProperty("local.server.port");
            String health = RestClient.create()
                    .get()
                    .uri("http://127.0.0.1:" + port + "/actuator/health")
                    .exchange((_, response) -> response.bodyTo(String.class));
            assertThat(health).contains("zab").doesNotContain("\"db\"");
        }
    }

    private static int freePort() throws Exception {
        try (var socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }
}
