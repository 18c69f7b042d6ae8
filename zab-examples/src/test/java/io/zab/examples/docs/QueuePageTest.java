package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.zab.Codec;
import io.zab.ZabNode;
import io.zab.micrometer.ConsumerMetrics;
import io.zab.recipes.Coordination;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.DeadLetter;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueConsumer;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.queue.WorkQueue;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the examples in the page on queues. */
@Timeout(120)
@ZabCluster(nodes = 1)
class QueuePageTest {
    private final List<String> sent = new CopyOnWriteArrayList<>();
    private boolean mailServerUp = true;

    @Test
    void consumerSendsAMessageAndCountsIt(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        ZabNode node = cluster.node(1);
        MeterRegistry registry = new SimpleMeterRegistry();

        WorkQueue<String> mails = zab.queue("mails", Codec.strings());
        QueueConsumer consumer = mails.consume(4, mail -> send(mail.value()));
        mails.offer("welcome ada").get();

        new ConsumerMetrics(node, List.of(consumer)).bindTo(registry);
        cluster.await(() -> !sent.isEmpty());
        consumer.close();
        assertThat(sent).containsExactly("welcome ada");
        assertThat(mails.stats().get().bytes()).isZero();
        assertThat(registry.get("zab.consumer.deliveries")
                        .tags("name", "mails", "outcome", "succeeded")
                        .functionCounter()
                        .count())
                .isEqualTo(1);
    }

    @Test
    void repeatedOfferIsSentOnceAndACancelledOneNever(TestCluster<Coordination> cluster) throws Exception {
        WorkQueue<String> mails = cluster.get(1).queue("mails", Codec.strings());

        OfferOptions once = OfferOptions.defaults().key("receipt-1042");
        long id = mails.offer("receipt for order 1042", once).get();
        long same = mails.offer("receipt for order 1042", once).get(); // adds nothing

        long reminder = mails.offer("reminder", 0, Duration.ofHours(24)).get();
        boolean cancelled = mails.cancel(reminder).get();

        OfferOptions keyed = OfferOptions.defaults().key("trial-ada");
        mails.offer("your trial ends", keyed.delay(Duration.ofDays(7))).get();
        boolean moved = mails.rescheduleByKey("trial-ada", Duration.ofDays(14)).get();
        boolean removed = mails.cancelByKey("trial-ada").get();

        ConsumerOptions patient = ConsumerOptions.defaults().backoff(Duration.ofSeconds(10), Duration.ofHours(1));
        QueueConsumer consumer = mails.consume(4, patient, mail -> send(mail.value()));

        cluster.await(() -> !sent.isEmpty());
        consumer.close();
        assertThat(same).isEqualTo(id);
        assertThat(cancelled && moved && removed).isTrue();
        assertThat(sent).containsExactly("receipt for order 1042");
        assertThat(mails.stats().get().bytes()).isZero();
    }

    @Test
    void offeredMessageIsSentOnce(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);

        WorkQueue<String> mails = zab.queue("mails", Codec.strings());
        mails.offer("welcome ada").get();

        Optional<Delivery<String>> next = mails.takeBlocking(Duration.ofMinutes(1), Duration.ofSeconds(30));
        if (next.isPresent()) {
            send(next.get().value());
            next.get().ack().get();
        }

        assertThat(sent).containsExactly("welcome ada");
        assertThat(mails.stats().get().bytes()).isZero();
    }

    @Test
    void failedMessageIsRedrivenAndSentBeforeADelayedOne(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        QueueOptions options = QueueOptions.defaults().maxMessages(5_000).maxAttempts(3);
        WorkQueue<String> mails = zab.queue("mails", Codec.strings(), options);
        mails.offer("password reset", 10, Duration.ZERO).get(); // ahead of priority 0
        mails.offerAt("reminder", Instant.now().plus(Duration.ofHours(24))).get();

        next(mails).nack(Duration.ZERO).get();
        next(mails).nack(Duration.ZERO).get();
        mailServerUp = false;
        handle(next(mails));
        assertThat(mails.stats().get().dead()).isEqualTo(1);

        for (DeadLetter<String> letter : mails.deadLetters(0, 100).get()) {
            mails.redrive(letter.id()).get();
        }

        mailServerUp = true;
        handle(next(mails));
        assertThat(sent).containsExactly("password reset");
        assertThat(mails.stats().get()).isEqualTo(new QueueStats(1, 0, 0, 0, 12));
    }

    private static Delivery<String> next(WorkQueue<String> mails) {
        return mails.take(Duration.ofMinutes(1), Duration.ofMinutes(1)).join().orElseThrow();
    }

    private void handle(Delivery<String> mail) throws Exception {
        try {
            send(mail.value());
            mail.ack().get();
        } catch (IOException _) {
            mail.nack(Duration.ofSeconds(10L * mail.attempt())).get();
        }
    }

    private void send(String mail) throws IOException {
        if (!mailServerUp) {
            throw new IOException("the mail server is down");
        }
        sent.add(mail);
    }
}
