<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.braid</groupId>
    <artifactId>braid-broker-parent</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>braid-broker-http</artifactId>
  <name>Braid :: broker :: http</name>
  <description>The REST API and the web console</description>

  <dependencies>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-archive</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-gateway</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-mirror</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-mqtt</artifactId></dependency>
    <dependency><groupId>io.braid</groupId><artifactId>braid-broker-schema</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Bundles Preact with the console. Only the browser uses it, so it is not on the class path. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>console</id>
            <phase>process-resources</phase>
            <goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>org.webjars.npm</groupId>
                  <artifactId>preact</artifactId>
                  <version>${preact.version}</version>
                  <includes>**/preact/*/dist/preact.umd.js,**/preact/*/hooks/dist/hooks.umd.js,**/preact/*/LICENSE</includes>
                  <fileMappers>
                    <org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/>
                  </fileMappers>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.outputDirectory}/console/lib</outputDirectory>
            </configuration>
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
      </dependencies>
    </profile>
  </profiles>
</project>
