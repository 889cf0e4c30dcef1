package languages

import akka.actor.typed.ActorRef
import akka.actor.typed.scaladsl.Behaviors
import io.rankmesh.{Mesh, WorldSpec}
import io.rankmesh.actor.{ActorType, MeshSerializable}
import scala.collection.{immutable, mutable}
import scala.concurrent.duration._
import scala.util.Using

case class Point(x: Long, y: Long = 7) extends MeshSerializable

case class Unmarked(text: String)

sealed trait Figure extends MeshSerializable
case class Circle(radius: Float) extends Figure
case object Empty extends Figure

/** The JVM does not know the element types Long and Double of these fields. */
case class Rich(
    longs: List[Long],
    byNumber: Map[Long, Vector[Double]],
    option: Option[Long],
    none: Option[Unmarked],
    nil: Seq[Unmarked],
    unmarked: Set[Unmarked],
    either: Either[String, Long],
    pair: (Long, Unmarked),
    figures: List[Figure],
    timeout: FiniteDuration,
    text: String)
    extends MeshSerializable

case class Weights(values: Array[Double]) extends MeshSerializable

case class Echo(value: Any, replyTo: ActorRef[Any]) extends MeshSerializable

object Values {
  val Type: ActorType[Echo, List[Long]] =
    ActorType.of[Echo, List[Long]](
      "echo",
      classOf[Echo],
      classOf[List[Long]],
      (_, params) => {
        require(params.sum == 3)
        Behaviors.receiveMessage { echo =>
          echo.replyTo ! echo.value
          Behaviors.same
        }
      })

  def main(arguments: Array[String]): Unit = Using.resource(Mesh.connect()) { mesh =>
    val world = mesh.createWorld(WorldSpec.named("scala").shape("slot=1").jvm()).join()
    val echoes = world.spawn("echo", Type, List(1L, 2L)).join()
    def echo[T](value: T): T =
      echoes.ask[Any](classOf[Any], Echo(value, _)).one().join().asInstanceOf[T]

    val one = Unmarked("one")
    val rich = Rich(
      List(1, 2),
      Map(1L -> Vector(1.0)),
      Some(3),
      None,
      Nil,
      Set(one),
      Right(4),
      (5, one),
      List(Circle(1.5f), Empty),
      3.seconds,
      "x" * 300000)
    val values = List[Any](
      Point(3, 4),
      rich,
      Empty,
      List(Point(1), Point(2)),
      (1 to 100).map(i => i -> i.toString).toMap,
      immutable.TreeMap(2L -> 'b', 1L -> 'a'),
      immutable.SortedSet("b", "a"),
      immutable.ArraySeq(1.5, 2.5),
      mutable.ArrayBuffer(1L),
      mutable.Map(Point(1) -> None),
      mutable.LinkedHashSet(2L, 1L),
      1 to 3,
      BigInt(10).pow(30),
      BigDecimal("1.50"),
      (1L, 2.0))
    values.foreach(value => require(echo(value) == value, s"changed: $value"))

    // Equality does not tell a Long from an Integer, but unboxing does.
    val arrived = echo(rich)
    require(arrived.longs.sum + arrived.option.get + arrived.pair._1 + arrived.byNumber.keys.sum == 12)
    val weights = Array.tabulate(100000)(_ / 3.0)
    require(echo(Weights(weights)).values.sameElements(weights))
    println("all values are unchanged")
  }
}
