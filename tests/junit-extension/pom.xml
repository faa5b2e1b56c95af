<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>braid-junit</artifactId>
  <name>Braid :: JUnit</name>
  <description>A JUnit extension that runs a node in the test's JVM</description>

  <properties>
    <braid.internal>false</braid.internal>
    <!-- The tests run without the node's JVM options, as the tests of other projects do. -->
    <argLine>-Xmx1g ${braid.test.jit}</argLine>
  </properties>

  <dependencies>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <!--
      Bundled in the jar, and optional so that other projects do not inherit it. The tests get kafka-clients from here, because a
      declaration with the test scope would remove it from the bundle.
    -->
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker</artifactId><scope>runtime</scope><optional>true</optional></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>bundle</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.outputDirectory}/META-INF/braid-node</outputDirectory>
              <!-- A new version of a library replaces the old one, even without `mvn clean`. -->
              <stripVersion>true</stripVersion>
              <prependGroupId>true</prependGroupId>
              <overWriteReleases>true</overWriteReleases>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <!-- The bundled jars are already compressed. -->
            <compress>false</compress>
            <manifestEntries><Automatic-Module-Name>io.braid.junit</Automatic-Module-Name></manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
