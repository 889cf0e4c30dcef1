<configuration>
  <appender name="FILE" class="ch.qos.logback.core.FileAppender">
    <file>target/node-${port:-test}.log</file>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger - %msg%n</pattern>
    </encoder>
  </appender>
  <root level="INFO">
    <appender-ref ref="FILE"/>
  </root>
</configuration>
