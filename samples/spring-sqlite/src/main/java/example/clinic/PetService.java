package example.clinic;

import io.zab.Mount;
import java.time.LocalDate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

@Service
class PetService {
    private final Mount<Clinic.Command, Long, Clinic> clinic;
    private final Pets pets;

    PetService(Mount<Clinic.Command, Long, Clinic> clinic, Pets pets) {
        this.clinic = clinic;
        this.pets = pets;
    }

    @Transactional(propagation = Propagation.NEVER)
    Pet register(String name, LocalDate born) {
        long id = clinic.propose(new Clinic.AddPet(name, born.toString())).join();
        return pets.findById(id).orElseThrow();
    }
}
