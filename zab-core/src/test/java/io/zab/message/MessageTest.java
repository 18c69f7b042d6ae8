package io.zab.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class MessageTest {
    @Test
    void dataBytesCountRecordsRequestsAndSnapshotChunks() {
        RequestBlock requests = new RequestBlock.Builder(10)
                .add(RecordKind.TRANSACTION, 0, 2, 99, 1, ByteBuffer.allocate(300))
                .build();
        Batch batch = new BatchBuilder(Zxid.of(3, 6), Zxid.of(3, 7), 0, 0)
                .add(requests)
                .build();

        assertThat(new Message.Forward(1, 3, requests).dataBytes()).isEqualTo(RequestBlock.sizeOf(300));
        assertThat(new Message.Records(1, 3, batch, Zxid.NONE, 0).dataBytes()).isEqualTo(batch.lengthBytes());
        assertThat(new Message.Records(1, 3, null, Zxid.NONE, 0).dataBytes()).isZero();
        assertThat(new Message.SnapshotChunk(1, 3, Zxid.NONE, 0, ByteBuffer.allocate(70), true).dataBytes())
                .isEqualTo(70);
        assertThat(new Message.Ack(1, 3, Zxid.NONE).dataBytes()).isZero();
    }
}
