package example.clinic;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.sqlite.Sqlite;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class ClinicApplication {
    public static void main(String[] args) {
        SpringApplication.run(ClinicApplication.class, args);
    }

    @Bean
    Mount<Clinic.Command, Long, Clinic> clinic() {
        return Mount.of(1, "clinic", 1, Codec.records(Clinic.Command.class), new Clinic());
    }

    @Bean
    DataSource dataSource(Mount<Clinic.Command, Long, Clinic> clinic) {
        return Sqlite.dataSource(clinic);
    }
}
