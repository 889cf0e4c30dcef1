<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.rankmesh</groupId>
  <artifactId>mesh-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Rankmesh :: Versions</name>
  <description>Versions of the Rankmesh libraries, Jackson and lz4. The application chooses all other versions.</description>
  <url>https://github.com/rankmesh/rankmesh</url>
  <licenses>
    <license>
      <name>Apache License, Version 2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Rankmesh maintainers</name>
      <organizationUrl>https://github.com/rankmesh</organizationUrl>
    </developer>
  </developers>
  <scm>
    <connection>scm:git:https://github.com/rankmesh/rankmesh.git</connection>
    <url>https://github.com/rankmesh/rankmesh</url>
  </scm>

  <properties>
    <jackson.version>2.23.1</jackson.version>
    <lz4.version>1.17.1</lz4.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.rankmesh</groupId>
        <artifactId>mesh-protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rankmesh</groupId>
        <artifactId>mesh-agent</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rankmesh</groupId>
        <artifactId>mesh-system</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rankmesh</groupId>
        <artifactId>mesh-cluster</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rankmesh</groupId>
        <artifactId>mesh-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rankmesh</groupId>
        <artifactId>mesh-compute</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rankmesh</groupId>
        <artifactId>mesh-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rankmesh</groupId>
        <artifactId>mesh-bootstrap</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rankmesh</groupId>
        <artifactId>mesh-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>at.yawk.lz4</groupId>
        <artifactId>lz4-java</artifactId>
        <version>${lz4.version}</version>
      </dependency>
      <dependency>
        <!-- Akka's Jackson serializer depends on this. Version 1.8.1 is a relocation to at.yawk.lz4: SECURITY.md. -->
        <groupId>org.lz4</groupId>
        <artifactId>lz4-java</artifactId>
        <version>1.8.1</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- The parent POM imports this one, so it can't be inherited. -->
  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin> <!-- Formats nothing here, but `mvn spotless:apply` looks for it in each module. -->
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <phase>verify</phase>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
