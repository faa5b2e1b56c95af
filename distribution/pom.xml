<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>braid-distribution</artifactId>
  <packaging>pom</packaging>
  <name>Braid :: distribution</name>
  <description>The server archive, target/braid-VERSION.tar.gz (docs/guides/install.md)</description>

  <properties>
    <!-- The tools module inherits this build and overrides these two properties. -->
    <braid.root>${project.basedir}/..</braid.root>
    <archive.name>braid-${project.version}</archive.name>
    <!-- Only the modules are published to a Maven repository, not the archives. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency><groupId>io.braid</groupId><artifactId>braid-command-line</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-perf</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-chaos</artifactId><version>${project.version}</version></dependency>
    <!-- Bundled in the console. Declared here only for the license list and the SBOM; the provided scope keeps it out of lib. -->
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>preact</artifactId>
      <version>${preact.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
        <version>2.11.1</version>
        <executions>
          <execution>
            <id>third-party</id>
            <phase>prepare-package</phase>
            <goals><goal>add-third-party</goal></goals>
            <configuration>
              <acceptPomPackaging>true</acceptPomPackaging>
              <excludedGroups>io\.braid</excludedGroups>
              <excludedScopes>test</excludedScopes>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <force>true</force>
              <failOnMissing>true</failOnMissing>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>${braid.root}/distribution/archive.xml</descriptor></descriptors>
              <finalName>${archive.name}</finalName>
              <outputDirectory>${braid.root}/distribution/target</outputDirectory>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <tarLongFileMode>posix</tarLongFileMode>
              <!-- Keeps the archive reproducible across users. -->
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

  <profiles>
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <configuration>
              <projectType>application</projectType>
              <outputFormat>json</outputFormat>
              <outputName>${archive.name}.cdx</outputName>
              <outputDirectory>${braid.root}/distribution/target</outputDirectory>
              <skipNotDeployed>false</skipNotDeployed>
              <skipAttach>true</skipAttach>
            </configuration>
            <executions><execution><goals><goal>makeBom</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
