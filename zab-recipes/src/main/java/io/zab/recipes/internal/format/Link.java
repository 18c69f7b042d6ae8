package io.zab.recipes.internal.format;

/** A connection that carries whole frames in order. No method may block or call a listener. */
public interface Link {
    /** The size limit of a client's first frame. */
    int HELLO_BYTES_MAX = 8 << 10;

    /** The size limit of all other frames. */
    int FRAME_BYTES_MAX = 2 << 20;

    /** Receives the events of one link, one at a time. */
    interface Listener {
        void onFrame(byte[] frame);

        /** The link has ended or could not be opened. The cause is shown to the user. */
        void onClosed(String cause);
    }

    /** Opens links to the servers in turn. */
    interface Dialer {
        /** Returns at once. The link queues frames until it is connected. */
        Link dial(Listener listener);
    }

    /** Queues a frame, or drops it if the link has ended. */
    void send(byte[] frame);

    /** Returns the size of the frames that the network has not accepted yet. */
    long queuedBytes();

    /** Returns {@link #queuedBytes} plus the size of a frame that is arriving. */
    default long bufferedBytes() {
        return queuedBytes();
    }

    /** Returns whether this process is behind with opening the link. Further links would then only delay this one. */
    default boolean awaitsProcess() {
        return false;
    }

    /** Sends what the network accepts at once, and ends the link. */
    void close();

    /** Ends the link, and frees its buffers at once. */
    default void abort() {
        close();
    }

    /** Returns the address of the other end. */
    String address();
}
