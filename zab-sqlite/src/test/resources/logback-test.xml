<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Tests lose sessions and fail callbacks on purpose. -->
  <root level="ERROR">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
