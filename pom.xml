<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.braid</groupId>
  <artifactId>braid</artifactId>
  <version>0.3.0</version>
  <packaging>pom</packaging>
  <name>Braid</name>
  <description>A Kafka-compatible event-streaming broker whose partitions cost next to nothing</description>

  <modules>
    <module>protocol</module>
    <module>client-core</module>
    <module>client-producer</module>
    <module>client-consumer</module>
    <module>log-storage</module>
    <module>controller-quorum</module>
    <module>broker</module>
    <module>command-line</module>
    <module>client-tests</module>
    <module>simulation</module>
    <module>perf</module>
    <module>distribution</module>
    <module>perf/jmh</module>
    <module>containers</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-20T00:00:00Z</project.build.outputTimestamp>

    <agrona.version>2.6.0</agrona.version>
    <re2j.version>1.8</re2j.version>
    <archunit.version>1.4.1</archunit.version>
    <async-profiler.version>4.6</async-profiler.version>
    <assertj.version>3.27.7</assertj.version>
    <chronicle-queue.version>2026.4</chronicle-queue.version>
    <error-prone.version>2.42.0</error-prone.version>
    <jqwik.version>1.9.3</jqwik.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jmh.version>1.37</jmh.version>
    <junit.version>5.13.4</junit.version>
    <kafka.version>4.4.0</kafka.version>
    <kerby.version>2.1.2</kerby.version>
    <logback.version>1.5.32</logback.version>
    <micrometer.version>1.16.6</micrometer.version>
    <netty.version>4.2.20.Final</netty.version>
    <!-- The ones that kafka-clients is built with. -->
    <jackson.version>2.21.7</jackson.version>
    <jose4j.version>0.9.6</jose4j.version>
    <netty-tcnative.version>2.0.85.Final</netty-tcnative.version>
    <palantir-java-format.version>2.66.0</palantir-java-format.version>
    <picocli.version>4.7.7</picocli.version>
    <preact.version>10.28.0</preact.version>
    <ratis.version>3.3.0</ratis.version>
    <snappy.version>1.1.10.7</snappy.version>
    <selenium.version>4.35.0</selenium.version>
    <slf4j.version>2.0.20</slf4j.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <xchart.version>3.8.8</xchart.version>

    <!-- What Chronicle Queue needs of the JVM, and what keeps JDK 25 quiet; bin/braid passes the same. -->
    <braid.jvm.opens>--add-opens=java.base/java.lang.reflect=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED --add-opens=java.base/java.nio=ALL-UNNAMED --add-exports=java.base/jdk.internal.ref=ALL-UNNAMED --add-exports=java.base/jdk.internal.misc=ALL-UNNAMED</braid.jvm.opens>
    <braid.jvm.flags>-Dchronicle.analytics.disable=true -Dchronicle.announcer.disable=true -Dio.netty.tryReflectionSetAccessible=true</braid.jvm.flags>
    <!-- -Dbraid.warnings=-Xlint:all shows all warnings at once instead of failing at the first. -->
    <braid.warnings>-Werror</braid.warnings>
    <!-- Tests run code for seconds: the simple compiler and collector need half of the CPU time there. -->
    <braid.test.jit>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</braid.test.jit>
    <!-- Two test JVMs at a time, because cluster tests wait more than they compute. -->
    <forkCount>2</forkCount>
    <!-- That class asserts that no document is larger than a mapped chunk, which nothing in it rests on: large batches are. -->
    <argLine>${braid.jvm.opens} ${braid.jvm.flags} -da:net.openhft.chronicle.queue.impl.single.SingleChronicleQueueStore -Xmx1g ${braid.test.jit}</argLine>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.braid</groupId><artifactId>braid-protocol</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.braid</groupId><artifactId>braid-client-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.braid</groupId><artifactId>braid-client-producer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.braid</groupId><artifactId>braid-client-consumer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.braid</groupId><artifactId>braid-log-storage</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.braid</groupId><artifactId>braid-controller-quorum</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.braid</groupId><artifactId>braid-broker</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.braid</groupId><artifactId>braid-broker</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.braid</groupId><artifactId>braid-command-line</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- Its plain jar stands for the libraries of all systems. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-tcnative-boringssl-static</artifactId>
        <version>${netty-tcnative.version}</version>
        <classifier>linux-x86_64</classifier>
        <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-tcnative-boringssl-static</artifactId>
        <version>${netty-tcnative.version}</version>
        <classifier>linux-aarch_64</classifier>
        <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
      <dependency>
        <groupId>net.openhft</groupId>
        <artifactId>chronicle-queue</artifactId>
        <version>${chronicle-queue.version}</version>
        <exclusions>
          <exclusion><groupId>net.openhft</groupId><artifactId>chronicle-analytics</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><version>${jose4j.version}</version></dependency>
      <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId><version>${agrona.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus-simpleclient</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version></dependency>
      <!-- kafka-clients asks for slf4j 1.7, with which a 2.x binding would be silently ignored. -->
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>${jqwik.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.apache.kerby</groupId><artifactId>kerb-simplekdc</artifactId><version>${kerby.version}</version></dependency>
      <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><version>${selenium.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><version>${testcontainers.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>tools.profiler</groupId><artifactId>async-profiler</artifactId><version>${async-profiler.version}</version></dependency>
      <dependency>
        <groupId>org.knowm.xchart</groupId>
        <artifactId>xchart</artifactId>
        <version>${xchart.version}</version>
        <exclusions>
          <!-- PDF and moving pictures are not made here. -->
          <exclusion><groupId>de.rototor.pdfbox</groupId><artifactId>graphics2d</artifactId></exclusion>
          <exclusion><groupId>com.madgag</groupId><artifactId>animated-gif-lib</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><artifactId>maven-site-plugin</artifactId><version>3.21.0</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.4.2</version></plugin>
        <plugin><artifactId>maven-assembly-plugin</artifactId><version>3.7.1</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.9.0</version></plugin>
        <plugin><artifactId>maven-failsafe-plugin</artifactId><version>3.5.4</version></plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.14.1</version>
        <configuration>
          <showWarnings>true</showWarnings>
          <parameters>true</parameters>
          <compilerArgs>
            <arg>-Xlint:all,-processing,-classfile</arg>
            <arg>${braid.warnings}</arg>
            <!-- Text that is put together by plain byte code: the default makes a class for each shape of it at run time, which a start pays for. -->
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.5.4</version>
        <configuration>
          <trimStackTrace>false</trimStackTrace>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <id>enforce</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>[3.8,)</version></requireMavenVersion>
                <requireJavaVersion><version>[17,)</version></requireJavaVersion>
                <banDuplicatePomDependencyVersions/>
                <bannedDependencies>
                  <excludes>
                    <exclude>net.openhft:chronicle-analytics</exclude>
                    <exclude>org.slf4j:slf4j-api:(,2.0)</exclude>
                    <exclude>log4j:log4j</exclude>
                    <exclude>commons-logging:commons-logging</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>2.46.1</version>
        <configuration>
          <java>
            <palantirJavaFormat><version>${palantir-java-format.version}</version></palantirJavaFormat>
            <removeUnusedImports/>
            <trimTrailingWhitespace/>
            <endWithNewline/>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Error Prone and the format check run in every build but `mvn -Dquick ...`, which is for the inner loop. -->
    <profile>
      <id>checks</id>
      <activation><property><name>!quick</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated-sources/.*</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${error-prone.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>format</id>
                <phase>process-sources</phase>
                <goals><goal>check</goal></goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
