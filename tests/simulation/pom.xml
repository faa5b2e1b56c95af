<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>braid-simulation</artifactId>
  <name>Braid :: simulation</name>

  <properties>
    <!-- The number of seeds that the release tests run. Override it with -Dsimulation.seeds=N. -->
    <simulation.seeds>2</simulation.seeds>
    <!-- The scale and log simulations run long enough for full JIT compilation to pay off. -->
    <braid.test.jit>-XX:+UseSerialGC</braid.test.jit>
    <!-- Every test of this module is an integration test, unless it has another tag. -->
    <braid.test.integration>!smoke</braid.test.integration>
  </properties>

  <dependencies>
    <dependency><groupId>io.braid</groupId><artifactId>braid-protocol</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-log-storage</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-controller-quorum</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-client-core</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-client-producer</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-client-consumer</artifactId></dependency>
    <dependency><groupId>org.ow2.asm</groupId><artifactId>asm-commons</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <!-- Only for rendering charts. -->
    <dependency><groupId>io.braid</groupId><artifactId>braid-perf</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Adds the jar to the distribution built by command-line, outside its class path. `braid simulate` runs it from there. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>io.braid.simulation.cli.Main</mainClass>
              <addClasspath>true</addClasspath>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>dist-lib</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <!-- Only the libraries that command-line lacks: in a parallel build, two modules must not write the same file. -->
              <includeArtifactIds>asm-commons,asm-tree</includeArtifactIds>
              <outputDirectory>${project.basedir}/../../broker/target/dist/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>dist-jar</id>
            <phase>package</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <outputDirectory>${project.basedir}/../../broker/target/dist/lib</outputDirectory>
              <resources>
                <resource>
                  <directory>${project.build.directory}</directory>
                  <includes><include>${project.build.finalName}.jar</include></includes>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <simulation.seeds>${simulation.seeds}</simulation.seeds>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
