package example.orders

import io.zab.Codec
import io.zab.CommandRejectedException
import io.zab.Mount
import io.zab.Since
import io.zab.Snapshot
import io.zab.StateDigest
import io.zab.Tag
import io.zab.Transaction
import io.zab.TypedStateMachine
import java.io.DataInputStream

sealed interface Command

@JvmRecord
@Tag(1)
data class Place(val id: String, @Since(2) val coupon: String = "") : Command

@JvmRecord
@Tag(2)
data class Cancel(val id: String) : Command

@JvmRecord
data class Saved(val coupons: Map<String, String>)

class Orders : TypedStateMachine<Command, Int> {
    private var coupons = sortedMapOf<String, String>()

    override fun apply(command: Command, transaction: Transaction): Int {
        when (command) {
            is Place -> coupons[command.id] = command.coupon
            is Cancel -> coupons.remove(command.id) ?: throw CommandRejectedException("No order ${command.id}")
        }
        return coupons.size
    }

    override fun snapshot(): Snapshot {
        val copy = Saved(coupons.toMap())
        return Snapshot { Codec.records(Saved::class.java).write(copy, it) }
    }

    override fun replicaDigest(): StateDigest = StateDigest.ofSnapshot(1) // equal states write equal bytes

    override fun restore(input: DataInputStream) {
        coupons = Codec.records(Saved::class.java).read(input).coupons.toSortedMap()
    }
}

fun ordersMount() = Mount.of(1, "orders", 2, Codec.records(Command::class.java), Orders())
