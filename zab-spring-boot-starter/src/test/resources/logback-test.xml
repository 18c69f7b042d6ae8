<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.zab.spring.internal.method.ScheduledMethods" level="WARN"/>
  <!-- Tests make contexts fail on purpose. -->
  <root level="ERROR">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
