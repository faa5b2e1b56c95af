<?xml version="1.0" encoding="UTF-8"?>
<!-- Standard output is reserved for results. To see the logs of kafka-clients, set BRAID_JVM_OPTS=-Dbraid.log.kafka=WARN. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>time=%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} level=%level thread=%thread logger=%logger{0} %replace(%msg){'[\r\n]+',' '}%n%ex</pattern>
    </encoder>
  </appender>
  <root level="${braid.log.level:-INFO}">
    <appender-ref ref="STDERR"/>
  </root>
  <logger name="org.apache.kafka" level="${braid.log.kafka:-OFF}"/>
</configuration>
