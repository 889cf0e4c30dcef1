package languages

import akka.actor.typed.ActorRef
import akka.actor.typed.javadsl.Behaviors
import com.fasterxml.jackson.annotation.JsonTypeInfo
import io.rankmesh.Mesh
import io.rankmesh.WorldSpec
import io.rankmesh.actor.ActorType
import io.rankmesh.actor.MeshSerializable
import io.rankmesh.compute.Compute
import io.rankmesh.compute.Op
import io.rankmesh.compute.RankLocal
import java.util.stream.Stream

data class Factor(val value: Int) : java.io.Serializable

data class Point(val x: Long, val y: Long = 7) : MeshSerializable

data class Name(val text: String) : MeshSerializable

enum class Mode { FAST, SLOW }

sealed interface Figure {
    data class Circle(val radius: Float) : Figure
    data class Square(val side: Long) : Figure
}

data class Rich(
    val isDone: Boolean,
    val longs: List<Long>,
    val byNumber: Map<Long, Set<Mode>>,
    val missing: String?,
    val pair: Pair<Long, String>,
    val figures: List<Figure>,
    val text: String,
) : MeshSerializable

data class Weights(val values: DoubleArray) : MeshSerializable

data class Echo(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) val value: Any, val replyTo: ActorRef<Any>) : MeshSerializable

val TYPE: ActorType<Echo, Point> =
    ActorType.of("echo", Echo::class.java, Point::class.java) { _, params ->
        check(params == Point(1, 2))
        Behaviors.receiveMessage { echo ->
            echo.replyTo.tell(echo.value)
            Behaviors.same()
        }
    }

fun main() {
    Mesh.connect().use { mesh ->
        val world = mesh.createWorld(WorldSpec.named("kotlin").withShape("slot=1").withJvmProcs()).join()
        val echoes = world.spawn("echo", TYPE, Point(1, 2)).join()
        fun echo(value: Any): Any = echoes.ask(Any::class.java) { Echo(value, it) }.one().join()

        val rich =
            Rich(
                true,
                listOf(1, 2),
                mapOf(1L to emptySet(), 2L to setOf(Mode.SLOW)),
                null,
                1L to "one",
                listOf(Figure.Circle(1.5f), Figure.Square(2)),
                "x".repeat(300_000),
            )
        val values = listOf(Point(3, 4), Name("one"), rich, 1L)
        values.forEach { check(echo(it) == it) { "changed: $it" } }
        val weights = DoubleArray(100_000) { it / 3.0 }
        check((echo(Weights(weights)) as Weights).values.contentEquals(weights))

        val compute = Compute.on(world)
        val factor = Factor(3)
        val part = RankLocal.of { rank -> listOf(rank.size() * factor.value) }
        check(compute.run { rank -> Factor(rank.allReduce(part.get(rank).sum(), Op.SUM)) }.join()[0] == factor)
        check(compute.map(Stream.of(1, 2)) { rank, item -> item * part.get(rank)[0] }.toList() == listOf(3, 6))
        println("all values are unchanged")
    }
}
