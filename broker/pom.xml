<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>braid-broker-parent</artifactId>
  <packaging>pom</packaging>
  <name>Braid :: broker</name>

  <!-- Each module uses only modules that are listed before it. -->
  <modules>
    <module>config</module>
    <module>rpc</module>
    <module>shard</module>
    <module>security</module>
    <module>coordinator</module>
    <module>schema</module>
    <module>api</module>
    <module>queue</module>
    <module>archive</module>
    <module>gateway</module>
    <module>mirror</module>
    <module>mqtt</module>
    <module>http</module>
    <module>node</module>
  </modules>
</project>
