package languages

import akka.actor.typed.ActorRef
import akka.actor.typed.scaladsl.Behaviors
import com.fasterxml.jackson.annotation.JsonTypeInfo
import com.fasterxml.jackson.databind.annotation.JsonDeserialize
import io.rankmesh.{Mesh, WorldSpec}
import io.rankmesh.actor.{ActorType, MeshSerializable}
import io.rankmesh.compute.{Compute, Op, RankLocal}
import java.util.stream.Stream
import scala.concurrent.duration._
import scala.util.Using

case class Point(x: Long, y: Long = 7) extends MeshSerializable

case class Unmarked(text: String)

case object Empty extends MeshSerializable

case class Rich(
    @JsonDeserialize(contentAs = classOf[Long]) longs: List[Long],
    byName: Map[String, Vector[Double]],
    option: Option[Int],
    none: Option[Unmarked],
    unmarked: Set[Unmarked],
    timeout: FiniteDuration,
    text: String)
    extends MeshSerializable

case class Weights(values: Array[Double]) extends MeshSerializable

case class Echo(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) value: Any, replyTo: ActorRef[Any]) extends MeshSerializable

object Values {
  val Type: ActorType[Echo, Point] =
    ActorType.of[Echo, Point](
      "echo",
      classOf[Echo],
      classOf[Point],
      (_, params) => {
        require(params == Point(1, 2))
        Behaviors.receiveMessage { echo =>
          echo.replyTo ! echo.value
          Behaviors.same
        }
      })

  def main(arguments: Array[String]): Unit = Using.resource(Mesh.connect()) { mesh =>
    val world = mesh.createWorld(WorldSpec.named("scala").withShape("slot=1").withJvmProcs()).join()
    val echoes = world.spawn("echo", Type, Point(1, 2)).join()
    def echo[T](value: T): T =
      echoes.ask[Any](classOf[Any], Echo(value, _)).one().join().asInstanceOf[T]

    val rich =
      Rich(List(1, 2), Map("a" -> Vector(1.0)), Some(3), None, Set(Unmarked("one")), 3.seconds, "x" * 300000)
    val values = List[Any](Point(3, 4), rich, Empty, 1L)
    values.foreach(value => require(echo(value) == value, s"changed: $value"))

    // Equality does not tell a Long from an Integer, but unboxing does.
    val arrived = echo(rich)
    require(arrived.longs.sum + arrived.option.get == 6)
    val weights = Array.tabulate(100000)(_ / 3.0)
    require(echo(Weights(weights)).values.sameElements(weights))

    val compute = Compute.on(world)
    val factor = 3
    val part = RankLocal.of[List[Int]](rank => List(rank.size * factor))
    require(compute.run(rank => Point(rank.allReduce(part.get(rank).sum, Op.SUM))).join().get(0) == Point(3))
    val products = compute.map[Int, Int](Stream.of(1, 2), (rank, item) => item * part.get(rank).head)
    require(products.toList == java.util.List.of(3, 6))
    println("all values are unchanged")
  }
}
