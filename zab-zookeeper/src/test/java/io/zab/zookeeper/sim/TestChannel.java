package io.zab.zookeeper.sim;

import io.zab.zookeeper.internal.connection.ClientChannel;
import io.zab.zookeeper.internal.wire.JuteReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A plain socket that is never congested. */
abstract class TestChannel implements ClientChannel {
    /** Receives each frame that the server sends, without its length. */
    abstract void onFrame(JuteReader frame);

    @Override
    public void send(byte[] bytes, int length) {
        byte[] copy = Arrays.copyOf(bytes, length);
        for (int at = 0; at < length; ) {
            int size = ByteBuffer.wrap(copy).getInt(at);
            onFrame(new JuteReader(copy, at + Integer.BYTES, size));
            at += Integer.BYTES + size;
        }
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    }

    @Override
    public boolean isSecure() {
        return false;
    }

    @Override
    public String certificateSubject() {
        return null;
    }

    @Override
    public long unsentBytes() {
        return 0;
    }

    @Override
    public void setReading(boolean reading) {}
}
