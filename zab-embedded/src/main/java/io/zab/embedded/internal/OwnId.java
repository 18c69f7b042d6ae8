package io.zab.embedded.internal;

import static io.zab.embedded.internal.ZabLog.LOG;

import io.zab.PeerAddress;
import io.zab.Peers;
import io.zab.StartException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Finds this machine's entry in a peer list, so that all nodes can have the same settings. */
public final class OwnId {
    private static final long LOOKUP_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** What the operating system knows about this machine. Both methods may block. */
    interface Machine {
        String name() throws IOException;

        boolean hasAddressOf(String host) throws IOException;
    }

    private OwnId() {}

    /**
     * Returns the id of the one entry whose host is this machine's name or resolves to one of its addresses. A name
     * without a domain matches that name in any domain, so a Kubernetes pod finds its entry before DNS knows it. The
     * lookups take at most ten seconds together.
     *
     * @param peers the value of {@code zab.peers}
     * @throws StartException if the list is invalid or has only one entry, or if no entry or several match; the message
     *     names the key to set
     */
    public static int find(String peers) {
        return find(peers, new ThisMachine());
    }

    static int find(String peers, Machine machine) {
        List<PeerAddress> entries;
        try {
            entries = Peers.parse(peers);
        } catch (StartException e) {
            throw new StartException(PropertyNames.replaceOptions(String.valueOf(e.getMessage())), e);
        }
        if (entries.size() == 1) {
            // An entry such as localhost matches on every replica, and each would be the only voter of its own cluster.
            throw new StartException(
                    "zab.id is missing, and zab.peers has only the entry " + entries.getFirst()
                            + ". List all voters. If this is the only instance, set zab.id, or use zab.standalone=true instead");
        }
        long deadline = System.nanoTime() + LOOKUP_NANOS;
        Future<String> nameLookup = lookUp(machine::name);
        List<Future<Boolean>> addressLookups = entries.stream()
                .map(entry -> lookUp(() -> machine.hasAddressOf(entry.host())))
                .toList();
        String name = await(nameLookup, deadline, "");
        List<PeerAddress> matches = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            if (isSameName(name, entries.get(i).host()) || await(addressLookups.get(i), deadline, false)) {
                matches.add(entries.get(i));
            }
        }
        String self = name.isEmpty() ? "this machine" : "this machine (" + name + ")";
        if (matches.isEmpty()) {
            throw new StartException("zab.id is missing, and no entry of zab.peers " + entries + " has the name or an"
                    + " address of " + self + ". Set zab.id, or set zab.observer=true for a node that does not vote");
        }
        if (matches.size() > 1) {
            throw new StartException("zab.id is missing, and several entries of zab.peers match " + self + ": "
                    + matches + ". Set zab.id to one of them");
        }
        LOG.info("zab.id is not set; {} is the entry {} of zab.peers", self, matches.getFirst());
        return matches.getFirst().peer().value();
    }

    private static boolean isSameName(String name, String host) {
        String own = canonical(name);
        String listed = canonical(host);
        if (own.isEmpty() || listed.matches("[\\d.]+")) {
            return false;
        }
        return own.equals(listed)
                || (!own.contains(".") && listed.startsWith(own + "."))
                || (!listed.contains(".") && own.startsWith(listed + "."));
    }

    private static String canonical(String name) {
        return name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    }

    /** The JDK's resolver has no deadline and ignores interrupts, so each lookup gets a thread that can be left behind. */
    private static <T> Future<T> lookUp(Callable<T> lookup) {
        FutureTask<T> task = new FutureTask<>(lookup);
        Thread.ofPlatform().daemon().name("zab-own-id").start(task);
        return task;
    }

    private static <T> T await(Future<T> lookup, long deadline, T unknown) {
        try {
            return lookup.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The names of peers that have not started often do not resolve yet.
            LOG.debug("A lookup for zab.id failed", e);
            return unknown;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("The thread was interrupted while it searched zab.peers for this machine", e);
        }
    }

    private static final class ThisMachine implements Machine {
        @Override
        public String name() throws IOException {
            try {
                return InetAddress.getLocalHost().getHostName();
            } catch (IOException e) {
                // The JDK reveals only a name that resolves.
                String name = System.getenv("HOSTNAME");
                if (name == null) {
                    throw e;
                }
                return name;
            }
        }

        @Override
        public boolean hasAddressOf(String host) throws IOException {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                    return true;
                }
            }
            return false;
        }
    }
}
