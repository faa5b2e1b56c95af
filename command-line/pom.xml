<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>braid-command-line</artifactId>
  <name>Braid :: command line</name>
  <description>The braid command, which starts and administers nodes and depends on both the server and the clients</description>

  <properties>
    <!-- Every test of this module is an integration test, unless it has another tag. -->
    <braid.test.integration>!smoke</braid.test.integration>
    <braid.test.integrationForks>3</braid.test.integrationForks>
  </properties>

  <dependencies>
    <!-- Must precede kafka-clients on the class path, because it replaces two of its classes (decision 44). -->
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-protocol</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-log-storage</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-controller-quorum</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-client-core</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-client-producer</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-client-consumer</artifactId></dependency>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <!-- kafka-clients needs this to parse tokens, but does not depend on it. -->
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <!-- Optional for an embedded node. The SDK uses sts to exchange a web identity token for credentials. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kerby</groupId><artifactId>kerb-simplekdc</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
      </resource>
    </resources>
    <plugins>
      <!-- Builds the distribution in broker/target/dist/{bin,lib,conf}. The manifest lists the class path, so `java -jar` works. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>io.braid.cli.Main</mainClass>
              <addClasspath>true</addClasspath>
            </manifest>
            <!-- JDK access for Chronicle Queue and Netty. As command-line options, these would disable parts of class-data sharing. -->
            <manifestEntries>
              <Add-Opens>java.base/java.lang.reflect java.base/sun.nio.ch java.base/java.nio</Add-Opens>
              <Add-Exports>java.base/jdk.internal.ref java.base/jdk.internal.misc</Add-Exports>
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
            </manifestEntries>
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
              <outputDirectory>${project.basedir}/../broker/target/dist/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>dist-files</id>
            <phase>package</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <outputDirectory>${project.basedir}/../broker/target/dist</outputDirectory>
              <resources>
                <resource><directory>${project.basedir}/..</directory><includes><include>bin/braid</include></includes></resource>
                <resource><directory>${project.basedir}/src/main/dist</directory></resource>
                <resource>
                  <directory>${project.build.directory}</directory>
                  <targetPath>lib</targetPath>
                  <includes><include>${project.build.finalName}.jar</include></includes>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- With -Dmaven.test.skip=true the test jars are not built, so nothing may depend on them. -->
    <profile>
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.braid</groupId><artifactId>braid-broker</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.braid</groupId><artifactId>braid-broker-security</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.braid</groupId><artifactId>braid-broker-schema</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
