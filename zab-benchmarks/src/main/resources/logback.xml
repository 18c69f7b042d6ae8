<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <!-- Standard output is reserved for the tables. -->
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Both systems log errors whenever a cluster stops or a process is killed. To see them, pass -Dlog=WARN. -->
  <root level="${log:-OFF}">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
