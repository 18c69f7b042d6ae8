package example.orders

import io.zab.Replicated
import io.zab.ZabNodeBuilder
import io.zab.testkit.cluster.TestCluster
import io.zab.testkit.cluster.ZabCluster
import kotlinx.coroutines.future.await
import kotlinx.coroutines.runBlocking
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout

@Timeout(120)
class CartsTest {
    companion object {
        @JvmStatic
        fun addCarts(builder: ZabNodeBuilder) = newCarts().also { builder.mount(it.mount()) }
    }

    @Test
    @ZabCluster(factory = "addCarts")
    fun `a cart reaches every node, and a rejection changes nothing`(cluster: TestCluster<Replicated<Carts>>) = runBlocking {
        assertEquals(1, addTea(cluster[1]))
        assertEquals(2, cluster[2].update { it.add("ann", Line("jam", "apricot")) }.await())
        cluster[3].execute { it.blocked += "ann" }.await()

        assertEquals("ann is blocked", runCatching { addTea(cluster[1]) }.exceptionOrNull()?.message)
        assertEquals(listOf(Line("tea"), Line("jam", "apricot")), cluster[3].read().await().lines["ann"])
        assertEquals(2, cluster[1].mount().version())
        cluster.assertReplicasAgree()
    }
}
