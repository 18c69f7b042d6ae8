package io.zab.spring.theatre;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.spring.AutoConfigureZab;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

/** Runs "Replicate a record" and "Test" of docs/develop/spring-boot.md. */
@Tag("integration")
@DirtiesContext
@SpringBootTest
@AutoConfigureZab
class BoxOfficeTest {
    @Test
    void seatKeepsItsFirstGuest(@Autowired BoxOffice office) {
        office.book("A1", "ann");
        assertThatThrownBy(() -> office.book("A1", "bob")).hasRootCauseMessage("A1 is taken");
        assertThat(office.guestOf("A1")).contains("ann");
    }
}
