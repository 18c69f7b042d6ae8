package io.zab.record.view;

import static io.zab.record.view.StoredRecord.writesOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Since;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a constructor does in each read is no change by the function. */
class UnchangedValuesTest {
    record OldAccount(List<String> owners) {}

    record Account(List<String> owners, @Since(2) String currency) {
        Account {
            owners = new ArrayList<>(owners);
            owners.replaceAll(owner -> owner.toLowerCase(Locale.ROOT));
            currency = currency.isEmpty() ? "EUR" : currency;
        }
    }

    record OldBank(Map<Integer, OldAccount> accounts) {}

    record Bank(Map<Integer, Account> accounts) {}

    private StoredRecord<Bank> bank;

    @BeforeEach
    void storeWithTheOldRelease() {
        var old = new StoredRecord<>(OldBank.class);
        old.update(all -> all.accounts().put(1, new OldAccount(List.of("Ann"))));
        bank = old.as(Bank.class);
        bank.activeVersion = 1;
    }

    @Test
    void valueThatIsOnlyReadIsNotWritten() {
        Workspace.Effects effects =
                bank.update(all -> assertThat(all.accounts().get(1)).isEqualTo(new Account(List.of("ann"), "EUR")));

        assertThat(writesOf(effects)).isZero();
        assertThat(effects.version()).isEqualTo(1);
    }

    @Test
    void valueThatItsDefaultsMakeTooLargeCanBeRead() {
        bank.bytesMax = 12;

        assertThat(writesOf(bank.update(
                        all -> assertThat(all.accounts().values()).hasSize(1).doesNotContainNull())))
                .isZero();
    }

    @Test
    void explicitPutStoresTheDefaults() {
        Workspace.Effects effects =
                bank.update(all -> all.accounts().put(1, all.accounts().get(1)));

        assertThat(writesOf(effects)).isEqualTo(1);
        assertThat(effects.version()).isEqualTo(2);
    }

    @Test
    void changeInPlaceIsStored() {
        bank.update(all -> all.accounts().get(1).owners().set(0, "bob"));

        assertThat(bank.read().accounts().get(1).owners()).containsExactly("bob");
    }
}
