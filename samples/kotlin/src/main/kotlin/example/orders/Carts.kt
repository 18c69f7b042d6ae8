package example.orders

import io.zab.Replicated
import io.zab.Since
import kotlinx.coroutines.future.await

@JvmRecord
data class Line(val item: String, @Since(2) val note: String = "")

@JvmRecord
data class Carts(val lines: MutableMap<String, MutableList<Line>>, val blocked: MutableSet<String>) {
    fun add(customer: String, line: Line): Int {
        check(customer !in blocked) { "$customer is blocked" }
        val cart = lines.getOrPut(customer) { mutableListOf() }
        cart += line
        return cart.size
    }
}

fun newCarts() = Replicated.of(2, "carts", Carts::class.java)

suspend fun addTea(carts: Replicated<Carts>) = carts.update { it.add("ann", Line("tea")) }.await()
