package io.rankmesh.it;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.ExtendedActorSystem;
import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.resolvers.SelectedClassResolverFromClasspath;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Akka's internal API may change in any release, so only a few small adapters use it. Review them
 * when you upgrade Akka, and also {@code ArteryTermination}, which relies on the names of Artery's
 * actors, and {@code ProbingFailureDetector}, which reads a private field.
 */
@Tag("slow")
class AkkaInternalsTest {
  private static final Set<String> ADAPTERS =
      Set.of(
          // Mailbox size, children and current message of an actor that may be blocked.
          "io.rankmesh.internal.proc.lifecycle.ActorCells",
          // Sharding's stop signal, and what else concerns the stashes of Persistence and
          // supervisors.
          "io.rankmesh.internal.proc.lifecycle.BehaviorInternals",
          // Whether the user guardian has terminated.
          "io.rankmesh.internal.concurrent.Lifetime",
          // The list of serialization bindings.
          "io.rankmesh.internal.wire.AkkaSerializers",
          // PriorityMessage, which puts a message on Artery's control stream.
          "io.rankmesh.internal.host.HostAgentCommand$Heartbeat",
          "io.rankmesh.internal.downing.WaitingNode",
          // FunctionRef and a temporary path of a chosen name, for reply references.
          "io.rankmesh.internal.messaging.ReplyRefs",
          "io.rankmesh.internal.messaging.ReplyRefs$Parent",
          // The reachability table, the up number of a member, tombstones and quarantine.
          "io.rankmesh.internal.downing.ClusterInternals");

  private static final JavaClasses MAIN =
      ArchConfiguration.withThreadLocalScope(AkkaInternalsTest::importWithAkka);

  /** Also reads the classes of Akka that are used, for their members and annotations. */
  private static JavaClasses importWithAkka(ArchConfiguration configuration) {
    configuration.setResolveMissingDependenciesFromClassPath(true);
    configuration.setClassResolver(SelectedClassResolverFromClasspath.class);
    configuration.setClassResolverArguments(Done.class.getPackageName());
    return new ClassFileImporter()
        .withImportOption(new ImportOption.DoNotIncludeTests())
        .withImportOption(location -> !location.contains("-tests.jar"))
        .importPackages("io.rankmesh");
  }

  @Test
  void onlyTheAdaptersUseInternalApi() {
    noClasses()
        .that(DescribedPredicate.describe("are not adapters", type -> !isAdapter(type)))
        .should(
            new ArchCondition<JavaClass>("use Akka's internal API") {
              @Override
              public void check(JavaClass type, ConditionEvents events) {
                internalUses(type)
                    .forEach(use -> events.add(SimpleConditionEvent.satisfied(type, use)));
              }
            })
        .check(MAIN);
  }

  @Test
  void everyAdapterStillNeedsInternalApi() {
    assertThat(ADAPTERS).allSatisfy(name -> assertThat(internalUses(MAIN.get(name))).isNotEmpty());
  }

  private static boolean isAdapter(JavaClass type) {
    return ADAPTERS.contains(type.getName());
  }

  /** Only one of the two editions marks this method as internal. */
  private static boolean isUidOfSystem(AccessTarget target) {
    return target.getOwner().isEquivalentTo(ExtendedActorSystem.class)
        && target.getName().equals("uid");
  }

  private static Stream<String> internalUses(JavaClass type) {
    return Stream.concat(
        type.getDirectDependenciesFromSelf().stream()
            .filter(use -> AkkaVisibility.isInternal(use.getTargetClass().getBaseComponentType()))
            .map(use -> use.getDescription()),
        type.getAccessesFromSelf().stream()
            .filter(use -> !isUidOfSystem(use.getTarget()))
            .filter(use ->
                use.getTarget().resolveMember().filter(AkkaVisibility::isInternal).isPresent())
            .map(use -> use.getDescription()));
  }
}
