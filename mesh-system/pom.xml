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

  <artifactId>mesh-system</artifactId>
  <name>Rankmesh :: System</name>
  <description>The control plane: worlds, supervision, address book, SystemActor.</description>

  <properties>
    <mesh.module>io.rankmesh.system</mesh.module>
    <mesh.test.forks>1</mesh.test.forks>
    <!-- The simulations run long enough for C2, which halves their time. -->
    <mesh.test.compiler>4</mesh.test.compiler>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.rankmesh</groupId>
      <artifactId>mesh-protocol</artifactId>
    </dependency>
    <dependency>
      <!-- Only for TestSystemActor, so it is needed only in the tests of an application. -->
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-actor-testkit-typed_${scala.binary.version}</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.rankmesh</groupId>
      <artifactId>mesh-protocol</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>arrows</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>mesh-system sees neither mesh-agent nor the cluster</message>
                  <excludes>
                    <exclude>io.rankmesh:mesh-agent</exclude>
                    <exclude>io.rankmesh:mesh-cluster</exclude>
                    <exclude>com.typesafe.akka:akka-cluster*</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
