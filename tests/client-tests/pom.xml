<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>braid-client-tests</artifactId>
  <name>Braid :: client-tests</name>
  <description>Client tests against live brokers: Braid nodes in the test JVM, and Apache Kafka in a separate process</description>

  <properties>
    <!-- Every test of this module is an integration test, unless it has another tag. -->
    <braid.test.integration>!smoke</braid.test.integration>
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <dependencies>
    <!-- Must precede kafka-clients on the class path (decision 44). -->
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-client-producer</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-client-consumer</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <!-- Tests the web console in a browser. -->
    <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.eclipse.paho</groupId><artifactId>org.eclipse.paho.client.mqttv3</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- There is nothing to package: this module has tests only. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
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
        <dependency><groupId>io.braid</groupId><artifactId>braid-broker-schema</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
