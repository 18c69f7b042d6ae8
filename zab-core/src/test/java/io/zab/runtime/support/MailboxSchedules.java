package io.zab.runtime.support;

import static io.zab.runtime.Schedules.awaitRest;
import static io.zab.runtime.Schedules.require;
import static io.zab.runtime.Schedules.start;

import io.zab.concurrent.Wakeups;
import java.util.ArrayList;
import java.util.List;

/** Checks a mailbox under Fray. */
public final class MailboxSchedules {
    private final Mailbox<String> mailbox = new Mailbox<>();
    private final List<String> received = new ArrayList<>();

    public void consumerReceivesEachAcceptedItemOnceAndInOrder() throws InterruptedException {
        Thread consumer = start(() -> {
            while (!mailbox.ended()) {
                received.addAll(mailbox.take());
            }
        });
        start(() -> {
            Wakeups deferred = Wakeups.begin();
            mailbox.put("deferred");
            deferred.release();
        });
        mailbox.put("first");
        mailbox.put("second");
        awaitRest();
        require(received.size() == 3, "the consumer sleeps, and has received only " + received);
        require(received.indexOf("first") < received.indexOf("second"), "the order is " + received);

        start(mailbox::close);
        boolean accepted = mailbox.put("last");
        awaitRest();
        require(!consumer.isAlive(), "the consumer sleeps after the close");
        require(received.size() == (accepted ? 4 : 3), "put returned " + accepted + ", but the items are " + received);
    }
}
