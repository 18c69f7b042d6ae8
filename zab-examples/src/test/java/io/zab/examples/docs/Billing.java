package io.zab.examples.docs;

import io.zab.ZabNode;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.SessionLostException;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Scanner;

/** One instance of a service in which only one instance at a time may do the billing. */
class Billing {
    public static void main(String[] args) throws Exception {
        int id = Integer.parseInt(args[0]);
        Tls tls = Tls.sharedKey(Path.of("cluster.key"));
        Coordination zab = Coordination.create();
        try (NettyTransport transport = NettyTransport.builder().tls(tls).build();
                ZabNode node = ZabNode.builder()
                        .id(id)
                        .peers(args[1])
                        .dataDir(Path.of("data", "billing-" + id))
                        .transport(transport)
                        .mount(zab.mount())
                        .start()) {
            System.out.println("Waiting for the other nodes");
            node.awaitReady(Duration.ofMinutes(10));
            takeTurns(zab, new Scanner(System.in, "UTF-8"));
        }
    }

    static void takeTurns(Coordination zab, Scanner keyboard) throws InterruptedException {
        while (true) {
            System.out.println("Waiting for the lock");
            try (Hold hold = zab.lock("billing").acquireBlocking()) {
                System.out.println("Billing with token " + hold.token() + ". Press Enter to release the lock");
                if (!keyboard.hasNextLine()) {
                    return;
                }
                keyboard.nextLine();
            } catch (SessionLostException e) {
                System.out.println(e.getMessage()); // this node was paused or cut off, so try again
            }
        }
    }
}
