package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Transaction;
import io.zab.sqlite.Scripts;
import io.zab.sqlite.Sqlite;
import io.zab.sqlite.SqliteStateMachine;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

@Tag("integration")
class SqliteTest {
    static final class Seats extends SqliteStateMachine<Long, Boolean> {
        Seats() {
            super(Scripts.of("CREATE TABLE seats (number INTEGER PRIMARY KEY)"));
        }

        @Override
        protected Boolean apply(Long seat, Connection db, Transaction transaction) {
            return client(db).sql("INSERT INTO seats VALUES (?)").param(seat).update() == 1;
        }

        @Override
        protected Boolean rejected(Long seat, SQLException cause) {
            return false;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Application {
        @Bean
        Seats seats() {
            return new Seats();
        }

        @Bean
        Mount<Long, Boolean, Seats> mount(Seats seats) {
            return Mount.of(1, "seats", 1, Codec.longs(), seats);
        }
    }

    private static JdbcClient client(Connection db) {
        return JdbcClient.create(new SingleConnectionDataSource(db, true));
    }

    @Test
    @SuppressWarnings("unchecked")
    void mountBeanKeepsItsRowsAcrossARestart(@TempDir Path directory) {
        for (boolean free : List.of(true, false)) {
            Contexts.standalone(directory)
                    .withUserConfiguration(Application.class)
                    .run(context -> {
                        Mount<Long, Boolean, Seats> seats = context.getBean("mount", Mount.class);
                        assertThat(seats.propose(7L).get()).isEqualTo(free);
                        Sqlite.Query<List<Long>> all = db -> client(db)
                                .sql("SELECT * FROM seats")
                                .query(Long.class)
                                .list();
                        assertThat(Sqlite.query(seats, all).get()).containsExactly(7L);
                    });
        }
    }
}
