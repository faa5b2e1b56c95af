<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid-broker-parent</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>braid-broker-config</artifactId>
  <name>Braid :: broker :: config</name>
  <description>Configuration keys, parsing and validation</description>

  <dependencies>
    <dependency><groupId>io.braid</groupId><artifactId>braid-protocol</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-log-storage</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-controller-quorum</artifactId></dependency>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
  </dependencies>
</project>
