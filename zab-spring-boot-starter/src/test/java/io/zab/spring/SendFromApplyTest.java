package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.NotAppliedException;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.recipes.queue.OfferOptions;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A state machine bean that uses the template. */
@Tag("integration")
class SendFromApplyTest {
    static final class Sender implements TypedStateMachine<String, String> {
        volatile ZabTemplate template;

        @Override
        public String apply(String message, Transaction transaction) {
            try {
                template.send("orders", message, OfferOptions.defaults(), Codec.strings());
                return "sent";
            } catch (NotAppliedException e) {
                return e.getMessage();
            }
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.write(1);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            in.readByte();
        }
    }

    @Test
    void sendFromApplyIsRefused(@TempDir Path directory) {
        Sender sender = new Sender();
        var mount = Mount.of(1, "sender", 1, Codec.strings(), sender);

        Contexts.standalone(directory).withBean(Mount.class, () -> mount).run(context -> {
            sender.template = context.getBean(ZabTemplate.class);

            assertThat(mount.propose("order").get()).contains("proposed from apply");
        });
    }
}
