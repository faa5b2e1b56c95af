<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid-broker-parent</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>braid-broker-mirror</artifactId>
  <name>Braid :: broker :: mirror</name>
  <description>Links that copy topics from another cluster with the same offsets</description>

  <dependencies>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-coordinator</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-api</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-client-core</artifactId></dependency>
  </dependencies>
</project>
