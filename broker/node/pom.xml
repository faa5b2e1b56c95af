<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid-broker-parent</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>braid-broker</artifactId>
  <name>Braid :: broker :: node</name>
  <description>A running node: wiring, metrics and logging</description>

  <properties>
    <!-- Every test of this module is an integration test, unless it has another tag. -->
    <braid.test.integration>!smoke</braid.test.integration>
    <braid.test.integrationForks>4</braid.test.integrationForks>
  </properties>

  <dependencies>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-http</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-mqtt</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus-simpleclient</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.eclipse.paho</groupId><artifactId>org.eclipse.paho.client.mqttv3</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Publishes the test fixtures for the tests of higher modules. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>tests</id>
            <goals><goal>test-jar</goal></goals>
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
        <dependency><groupId>io.braid</groupId><artifactId>braid-broker-security</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.braid</groupId><artifactId>braid-broker-schema</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.braid</groupId><artifactId>braid-broker-coordinator</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
