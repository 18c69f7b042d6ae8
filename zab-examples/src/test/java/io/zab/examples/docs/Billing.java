package io.zab.examples.docs;

import io.zab.embedded.Zab;
import io.zab.recipes.Hold;
import io.zab.recipes.SessionLostException;
import java.util.Properties;
import java.util.Scanner;

/** One instance of a service in which only one instance at a time may do the billing. */
class Billing {
    public static void main(String[] args) throws Exception {
        Properties settings = new Properties();
        settings.setProperty("zab.id", args[0]);
        settings.setProperty("zab.peers", args[1]);
        settings.setProperty("zab.data-dir", "data/billing-" + args[0]);
        settings.setProperty("zab.tls.shared-key", "cluster.key");
        settings.setProperty("zab.startup-timeout", "10m");
        System.out.println("Waiting for the other nodes");
        try (Zab zab = Zab.start(settings)) {
            takeTurns(zab, new Scanner(System.in, "UTF-8"));
        }
    }

    static void takeTurns(Zab zab, Scanner keyboard) throws InterruptedException {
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
