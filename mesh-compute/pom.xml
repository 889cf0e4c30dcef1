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

  <artifactId>mesh-compute</artifactId>
  <name>Rankmesh :: Compute</name>
  <description>Functions on ranks, collectives, checkpoints and a task map.</description>

  <properties>
    <mesh.module>io.rankmesh.compute</mesh.module>
    <mesh.test.forks>2</mesh.test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.rankmesh</groupId>
      <artifactId>mesh-cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.marianobarrios</groupId>
      <artifactId>tls-channel</artifactId>
    </dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-cluster-typed_${scala.binary.version}</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.rankmesh</groupId>
      <artifactId>mesh-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-actor-testkit-typed_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.rankmesh</groupId>
      <artifactId>mesh-protocol</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
