package languages

import akka.actor.typed.ActorRef
import akka.actor.typed.javadsl.Behaviors
import io.rankmesh.Mesh
import io.rankmesh.WorldSpec
import io.rankmesh.actor.ActorType
import io.rankmesh.actor.MeshSerializable
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds

data class Point(val x: Long, val y: Long = 7) : MeshSerializable

data class Name(val text: String) : MeshSerializable

data class Defaults(val a: Int = 1, val b: Int = 2) : MeshSerializable {
    var note: String? = null
    val sum: Int get() = a + b
}

@JvmInline value class Id(val text: String)

@JvmInline value class Path(val steps: List<Long>)

enum class Mode { FAST, SLOW }

sealed interface Figure {
    data class Circle(val radius: Float) : Figure
    object Nothing : Figure
}

data class Rich(
    val isDone: Boolean,
    val xValues: List<Long>,
    val byPoint: Map<Point, Set<Mode>>,
    val missing: String?,
    val pair: Pair<Long, String>,
    val figures: List<Figure>,
    val id: Id,
    val ids: List<Id>,
    val path: Path,
    val count: UInt,
    val timeout: Duration,
    val text: String,
) : MeshSerializable

data class Weights(val values: DoubleArray) : MeshSerializable

object Stop : MeshSerializable

/** Jackson can create this only with jackson-module-kotlin. */
class Plain(val a: Int, val b: Int) : MeshSerializable

data class Echo(val value: Any, val replyTo: ActorRef<Any>) : MeshSerializable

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
        val world = mesh.createWorld(WorldSpec.named("kotlin").shape("slot=1").jvm()).join()
        val echoes = world.spawn("echo", TYPE, Point(1, 2)).join()
        fun echo(value: Any): Any = echoes.ask(Any::class.java) { Echo(value, it) }.one().join()

        val rich =
            Rich(
                true,
                listOf(1, 2),
                mapOf(Point(1) to emptySet(), Point(2) to setOf(Mode.SLOW)),
                null,
                1L to "one",
                listOf(Figure.Circle(1.5f), Figure.Nothing),
                Id("id"),
                listOf(Id("boxed")),
                Path(listOf(1)),
                UInt.MAX_VALUE,
                3.seconds,
                "x".repeat(300_000),
            )
        val values =
            listOf(
                Point(3, 4),
                Name("one"),
                Defaults(3, 4),
                rich,
                Stop,
                Mode.FAST,
                emptyList<Long>(),
                buildList { add(Point(5)) },
                buildMap { put(1L, 2f) },
                Triple(1L, 'b', Name("c")),
                Unit,
            )
        values.forEach { check(echo(it) == it) { "changed: $it" } }
        check((echo(Defaults().apply { note = "kept" }) as Defaults).note == "kept")
        val weights = DoubleArray(100_000) { it / 3.0 }
        check((echo(Weights(weights)) as Weights).values.contentEquals(weights))
        println("all values are unchanged")
        println("plain class: " + runCatching { (echo(Plain(1, 2)) as Plain).b }.getOrElse { it })
    }
}
