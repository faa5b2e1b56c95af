<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid-distribution</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>braid-distribution-tools</artifactId>
  <packaging>pom</packaging>
  <name>Braid :: distribution :: tools</name>
  <description>The tools archive, ../target/braid-tools-VERSION.tar.gz: the server archive and the simulator</description>

  <properties>
    <braid.root>${project.basedir}/../..</braid.root>
    <archive.name>braid-tools-${project.version}</archive.name>
  </properties>

  <dependencies>
    <dependency><groupId>io.braid</groupId><artifactId>braid-simulation</artifactId><version>${project.version}</version></dependency>
  </dependencies>
</project>
