<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid-broker-parent</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>braid-broker-queue</artifactId>
  <name>Braid :: broker :: queue</name>
  <description>Queues: the delivery of records to share groups</description>

  <dependencies>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-coordinator</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-api</artifactId></dependency>
  </dependencies>
</project>
