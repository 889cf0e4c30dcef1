<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.rankmesh</groupId>
    <artifactId>rankmesh</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>integration-tests</artifactId>
  <name>Rankmesh :: Integration tests</name>
  <description>Tests with several JVMs, of the packaged programs, and of the architecture.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- The programs as `package` of mesh-cli leaves them, and the script that starts them. -->
    <mesh.dist>${project.basedir}/../mesh-cli/target/dist</mesh.dist>
    <mesh.script>${project.basedir}/../mesh</mesh.script>
    <mesh.timeouts>${project.build.testOutputDirectory}/timeouts.conf</mesh.timeouts>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.rankmesh</groupId>
      <artifactId>mesh-cli</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rankmesh</groupId>
      <artifactId>mesh-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- A terminal emulator, to see the screens of the command line. -->
      <groupId>org.jline</groupId>
      <artifactId>jline-builtins</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Most applications have it, and it checks the settings of joining nodes. -->
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-cluster-sharding_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.rankmesh</groupId>
      <artifactId>mesh-protocol</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- For ArchitectureTest. -->
      <groupId>io.rankmesh</groupId>
      <artifactId>mesh-examples</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <config.file>${mesh.timeouts}</config.file>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <skipITs>${skipTests}</skipITs>
          <trimStackTrace>false</trimStackTrace>
          <forkCount>${mesh.test.forks}</forkCount>
          <argLine>${mesh.test.jvm}</argLine>
          <groups>${mesh.test.groups}</groups>
          <excludedGroups>${mesh.test.excludedGroups}</excludedGroups>
          <systemPropertyVariables>
            <mesh.test.patience>${mesh.test.patience}</mesh.test.patience>
            <mesh.dist>${mesh.dist}</mesh.dist>
            <mesh.script>${mesh.script}</mesh.script>
            <mesh.scratch>${project.build.directory}/programs</mesh.scratch>
            <mesh.testClasses>${project.build.testOutputDirectory}</mesh.testClasses>
            <mesh.checkout>${project.basedir}/..</mesh.checkout>
            <mesh.version>${project.version}</mesh.version>
            <mesh.maven>${maven.home}</mesh.maven>
            <mesh.repository>${settings.localRepository}</mesh.repository>
            <config.file>${mesh.timeouts}</config.file>
            <!-- Not in that file, because the commands have a default that overrides it. -->
            <mesh.client.subscription-renewal>10s</mesh.client.subscription-renewal>
          </systemPropertyVariables>
          <environmentVariables>
            <XDG_CACHE_HOME>${project.build.directory}/cache</XDG_CACHE_HOME>
            <XDG_STATE_HOME>${project.build.directory}/state</XDG_STATE_HOME>
          </environmentVariables>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- A mesh under faults, instead of the other integration tests: docs/explanation/fault-tolerance.md. -->
      <id>chaos</id>
      <properties>
        <mesh.chaos.seed/>
        <mesh.chaos.duration>180</mesh.chaos.duration>
        <mesh.chaos.plant/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <includes>
                <include>**/ChaosTrial.java</include>
              </includes>
              <systemPropertyVariables>
                <mesh.chaos.seed>${mesh.chaos.seed}</mesh.chaos.seed>
                <mesh.chaos.duration>${mesh.chaos.duration}</mesh.chaos.duration>
                <mesh.chaos.plant>${mesh.chaos.plant}</mesh.chaos.plant>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
