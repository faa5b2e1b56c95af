<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid-broker-parent</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>braid-broker-api</artifactId>
  <name>Braid :: broker :: api</name>
  <description>Handlers for produce, fetch, offsets, quotas, metadata, topics and configurations</description>

  <dependencies>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-shard</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-security</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-schema</artifactId></dependency>
    <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
  </dependencies>
</project>
