<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>braid-distribution</artifactId>
  <packaging>pom</packaging>
  <name>Braid :: distribution</name>
  <description>A release: target/braid-VERSION.tar.gz, which runs wherever it is unpacked (docs/guides/install.md)</description>

  <properties>
    <!-- The archive is for installing by hand; the modules are what a repository gets. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency><groupId>io.braid</groupId><artifactId>braid-command-line</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-simulation</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-perf</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-chaos</artifactId><version>${project.version}</version></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>archive.xml</descriptor></descriptors>
              <finalName>braid-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <tarLongFileMode>posix</tarLongFileMode>
              <!-- The same bytes whoever builds it. -->
              <overrideUid>0</overrideUid>
              <overrideGid>0</overrideGid>
              <overrideUserName>root</overrideUserName>
              <overrideGroupName>root</overrideGroupName>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
