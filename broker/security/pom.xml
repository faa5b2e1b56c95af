<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid-broker-parent</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>braid-broker-security</artifactId>
  <name>Braid :: broker :: security</name>
  <description>ACLs, authentication, TLS and the audit log</description>

  <dependencies>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-rpc</artifactId></dependency>
    <!-- kafka-clients needs these two to validate signed tokens. -->
    <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <!-- Loaded on demand, to issue certificates and to convert private keys to unencrypted PKCS #8. -->
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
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
</project>
