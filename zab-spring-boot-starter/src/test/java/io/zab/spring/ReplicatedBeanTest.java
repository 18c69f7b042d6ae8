package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Mount;
import io.zab.Replicated;
import io.zab.embedded.TestServer;
import io.zab.embedded.Zab;
import jakarta.annotation.PostConstruct;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Tag("integration")
class ReplicatedBeanTest {
    @TempDir
    Path directory;

    record Seats(Map<String, String> guests) {}

    record Bans(Set<String> names) {}

    record Desk(Replicated<Seats> seats, Replicated<Bans> bans) {}

    @Configuration(proxyBeanMethods = false)
    static class Theatre {
        @Bean
        Replicated<Seats> seats() {
            return Replicated.of(1, "seats", Seats.class);
        }

        @Bean
        Replicated<Bans> bans() {
            return Replicated.of(2, "bans", Bans.class);
        }

        @Bean
        Desk desk(Replicated<Seats> seats, Replicated<Bans> bans) {
            return new Desk(seats, bans);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnMount {
        @Bean
        Mount<?, ?, ?> seatsMount(Replicated<Seats> seats) {
            return seats.mount();
        }
    }

    private static void assertBooks(ApplicationContext context) throws Exception {
        Replicated<Seats> seats = context.getBean(Desk.class).seats();
        CompletableFuture<Optional<String>> seen = new CompletableFuture<>();
        try (var _ = seats.watch(Seats::guests, (_, guest) -> seen.complete(guest))) {
            seats.execute(all -> all.guests().put("A1", "ann")).get();

            assertThat(seen.get(Contexts.DEADLINE.toSeconds(), TimeUnit.SECONDS))
                    .contains("ann");
        }
    }

    @Test
    void recordsAreMountedAndKeepTheirStateAcrossARestart() {
        var node = Contexts.standalone(directory).withUserConfiguration(Theatre.class);
        node.run(context -> {
            assertBooks(context);
            context.getBean(Desk.class)
                    .bans()
                    .execute(all -> all.names().add("eve"))
                    .get();
        });

        node.run(context -> {
            Desk desk = context.getBean(Desk.class);
            assertThat(desk.seats().read().get().guests()).isEqualTo(Map.of("A1", "ann"));
            assertThat(desk.bans().read().get().names()).containsExactly("eve");
        });
    }

    @Test
    void recordWhoseMountIsABeanTooIsMountedOnce() {
        Contexts.standalone(directory)
                .withUserConfiguration(Theatre.class, OwnMount.class)
                .run(ReplicatedBeanTest::assertBooks);
    }

    @Test
    void trainingRunMountsTheRecords() {
        Contexts.standalone(directory)
                .withUserConfiguration(Theatre.class)
                .withInitializer(context -> TrainingRun.isolate(context.getEnvironment()))
                .run(ReplicatedBeanTest::assertBooks);

        assertThat(directory).isEmptyDirectory();
    }

    static class Usher {
        @Autowired
        Replicated<Seats> seats;

        @PostConstruct
        void reserve() throws Exception {
            seats.execute(all -> all.guests().put("A1", "press")).get();
        }
    }

    static class PatientUsher extends Usher {
        @Autowired
        Zab zab;
    }

    @Test
    void updateInPostConstructIsExplained() {
        Contexts.standalone(directory)
                .withUserConfiguration(Theatre.class)
                .withBean("usher", Usher.class)
                .run(context -> {
                    FailureAnalysis analysis = new EarlyUseFailureAnalyzer().analyze(context.getStartupFailure());

                    assertThat(analysis.getDescription()).contains("\"usher\"", "@PostConstruct");
                    assertThat(analysis.getAction()).contains("Inject Zab");
                });
    }

    @Test
    void updateInPostConstructWorksInABeanThatInjectsZab() {
        Contexts.standalone(directory)
                .withUserConfiguration(Theatre.class)
                .withBean(PatientUsher.class)
                .run(context -> assertThat(
                                context.getBean(Desk.class).seats().read().get().guests())
                        .containsEntry("A1", "press"));
    }

    @Test
    void clientRefusesARecord() {
        try (TestServer server = TestServer.start()) {
            var client = Contexts.client(server, "theatre").withUserConfiguration(Theatre.class);

            assertThat(PropertiesTest.failureOf(client)).contains("The Replicated bean \"seats\" needs a node");
        }
    }
}
