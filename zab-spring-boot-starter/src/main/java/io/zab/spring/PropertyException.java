package io.zab.spring;

import io.zab.DataDirectoryException;
import io.zab.StartException;
import io.zab.embedded.PropertyNames;
import java.util.function.Supplier;

/** A start-up failure whose message names the {@code zab.*} properties to correct. */
final class PropertyException extends StartException {
    private static final long serialVersionUID = 1;

    PropertyException(String message) {
        super(message);
    }

    PropertyException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns the result of {@code use}, and blames {@code property} if it rejects its argument. */
    static <T> T naming(String property, Supplier<T> use) {
        try {
            return use.get();
        } catch (IllegalArgumentException | StartException e) {
            throw new PropertyException(property + " is invalid: " + e.getMessage(), e);
        }
    }

    /** Replaces the builder options in a message of the library with the properties that set them. */
    static String withPropertyNames(String message) {
        String renamed = PropertyNames.replaceOptions(message)
                .replace("Raise the heap or treeBytesMax", "Raise the heap or zab.zookeeper.tree-max");
        return lacksZookeeperMount(message)
                ? renamed + ". Set zab.zookeeper.enabled=true, which cannot be turned off once the cluster has used it"
                : renamed;
    }

    /** Returns whether the node has stopped because the cluster serves ZooKeeper clients. */
    static boolean lacksZookeeperMount(String message) {
        return message.contains("(\"zookeeper\"), but this node was started without it");
    }

    /**
     * Restates a failure of the node's start in terms of properties, so that the library remains the only place that
     * validates options. A failure that concerns no property is returned unchanged.
     */
    static StartException translate(StartException failure, ZabProperties properties) {
        String original = String.valueOf(failure.getMessage());
        String message = withPropertyNames(original);
        if (failure instanceof DataDirectoryException) {
            return new PropertyException("zab.data-dir cannot be used: " + message, failure);
        }
        if (original.contains(" cannot use TLS: ")) {
            return new PropertyException(Transports.keyProperty(properties.tls()) + " is invalid: " + message, failure);
        }
        if (original.contains("Cannot listen for ZooKeeper clients")) {
            String source = "The address comes from zab.zookeeper.bind-host, and from zab.zookeeper.bind-port or"
                    + " zab.zookeeper.tls.bind-port";
            return new PropertyException(message + "\n" + source, failure);
        }
        if (original.contains(" cannot listen on ")) {
            String source = "The address comes from zab.peers, unless zab.transport.bind-host or"
                    + " zab.transport.bind-port overrides it";
            return new PropertyException(message + "\n" + source, failure);
        }
        return message.equals(original) ? failure : new PropertyException(message, failure);
    }
}
