<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid-broker-parent</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>braid-broker-mqtt</artifactId>
  <name>Braid :: broker :: mqtt</name>
  <description>MQTT 3.1.1 and 5 on top of keys, live readers and queues</description>

  <dependencies>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-gateway</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-security</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-mqtt</artifactId></dependency>
  </dependencies>
</project>
